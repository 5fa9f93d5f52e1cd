- op: add
  path: /metadata/annotations/openshift.io~1scc
  value: restricted-v2
- op: add
  path: /spec/containers/0/securityContext
  value:
    runAsUser: 1000640000
- op: remove
  path: /spec/initContainers/0/securityContext/runAsGroup
- op: remove
  path: /spec/initContainers/0/securityContext/runAsUser
- op: remove
  path: /spec/initContainers/0/securityContext/seccompProfile

