- op: replace
  path: /spec/initContainers/0/env/6/value
  value: http://main.shop.svc:7700
- op: remove
  path: /spec/initContainers/0/env/13
- op: remove
  path: /spec/initContainers/0/env/13
- op: remove
  path: /spec/initContainers/0/volumeMounts
- op: remove
  path: /spec/volumes

