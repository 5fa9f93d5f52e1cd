- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/resources
  value:
    requests:
      cpu: 500m
      memory: 1Gi
    limits:
      cpu: "1"
      memory: 1Gi
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 100m

