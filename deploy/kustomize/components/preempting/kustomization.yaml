# Lets the operator and the webhook preempt other pods. Follow the steps in docs/install-operator.md. In your kustomization:
#   resources: [.../deploy/kustomize/base]
#   components: [.../deploy/kustomize/components/preempting]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - priority-class.yaml
patches:
  - target: {kind: Deployment, name: groupmembership-(operator|webhook)}
    patch: |
      - {op: add, path: /spec/template/spec/priorityClassName, value: groupmembership-preempting}
