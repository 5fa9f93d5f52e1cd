- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/resources
  value:
    requests:
      cpu: 100m
    limits:
      cpu: "1"
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 500m
- op: replace
  path: /spec/initContainers/0/resources/requests/cpu
  value: 50m

