- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: registry.example/groupmembership/sidecar:7
- op: add
  path: /metadata/annotations/groupmembership.io~1startup
  value: member
- op: add
  path: /metadata/annotations/groupmembership.io~1readiness
  value: none
- op: replace
  path: /spec/initContainers/0/image
  value: registry.example/groupmembership/sidecar:7
- op: replace
  path: /spec/initContainers/0/imagePullPolicy
  value: Always
- op: replace
  path: /spec/initContainers/0/resources/limits/memory
  value: 128Mi
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 200m
- op: replace
  path: /spec/initContainers/0/resources/requests/cpu
  value: 20m
- op: replace
  path: /spec/initContainers/0/resources/requests/memory
  value: 64Mi
- op: add
  path: /spec/initContainers/0/resources/requests/ephemeral-storage
  value: 1Mi

