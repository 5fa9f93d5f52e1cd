- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: registry.example/groupmembership/sidecar:7
- op: remove
  path: /spec/containers/0/ports
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: replace
  path: /spec/initContainers/0/image
  value: registry.example/groupmembership/sidecar:7
- op: replace
  path: /spec/initContainers/0/imagePullPolicy
  value: IfNotPresent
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
- op: add
  path: /spec/imagePullSecrets
  value:
  - name: theirs
  - name: shared
  - name: ours

