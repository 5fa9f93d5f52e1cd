- op: add
  path: /metadata/annotations/groupmembership.io~1port
  value: "9090"
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):9090

