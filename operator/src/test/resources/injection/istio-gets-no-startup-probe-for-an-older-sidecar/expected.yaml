- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: mirror.example:5000/sidecar:0.3.0
- op: replace
  path: /spec/initContainers/0/image
  value: mirror.example:5000/sidecar:0.3.0
- op: replace
  path: /spec/initContainers/0/imagePullPolicy
  value: IfNotPresent
- op: remove
  path: /spec/initContainers/0/lifecycle

