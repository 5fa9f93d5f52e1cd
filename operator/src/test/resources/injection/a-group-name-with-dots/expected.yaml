- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: payments.eu-1
- op: replace
  path: /spec/initContainers/0/env/5/value
  value: payments.eu-1

