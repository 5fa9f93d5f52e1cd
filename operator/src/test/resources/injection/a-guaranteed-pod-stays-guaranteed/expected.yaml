- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/resources
  value:
    requests:
      cpu: 1000m
      memory: 1024Mi
    limits:
      cpu: "1"
      memory: 1Gi
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 100m
- op: replace
  path: /spec/initContainers/0/resources/requests/cpu
  value: 100m
- op: replace
  path: /spec/initContainers/0/resources/requests/memory
  value: 96Mi
- op: add
  path: /spec/initContainers/1
  value:
    name: migrate
    image: shop/migrate:1
    resources:
      limits:
        cpu: "1"
        memory: 1Gi

