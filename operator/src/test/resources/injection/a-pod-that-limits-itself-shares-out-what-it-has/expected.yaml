- op: remove
  path: /spec/initContainers/0/resources/limits
- op: remove
  path: /spec/initContainers/0/resources/requests/memory
- op: add
  path: /spec/resources
  value:
    requests:
      memory: 608Mi
    limits:
      memory: 608Mi

