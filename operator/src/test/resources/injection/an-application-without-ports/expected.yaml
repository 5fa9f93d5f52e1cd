- op: remove
  path: /spec/containers/0/ports
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118

