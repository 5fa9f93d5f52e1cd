- op: remove
  path: /spec/initContainers/0/resources/limits/memory
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 20m
- op: remove
  path: /spec/initContainers/0/resources/requests

