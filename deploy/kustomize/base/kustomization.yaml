apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../crds/src/main/resources/io/groupmembership/crds
  - namespace.yaml
  - operator.yaml
  - policy-cluster-deletion.yaml
  - policy-operator.yaml
  - policy-sharing.yaml
  - policy-while-leader.yaml
  - priority-class.yaml
  - rbac-nodes.yaml
  - rbac-operator.yaml
  - rbac-users.yaml
  - rbac-webhook.yaml
  - webhook.yaml
images:
  - name: groupmembership/operator
    newTag: 0.7.0
