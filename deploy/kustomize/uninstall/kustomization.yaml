# For kubectl delete -k: the base without what Helm keeps too. That is the namespace, the CRDs, the PriorityClass,
# and the policy that stops every replica of a while-leader application from running.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
patches:
  - target: {kind: "Namespace|CustomResourceDefinition"}
    patch: "{$patch: delete, apiVersion: v1, kind: any, metadata: {name: any}}"
  - target: {annotationSelector: helm.sh/resource-policy=keep}
    patch: "{$patch: delete, apiVersion: v1, kind: any, metadata: {name: any}}"
