- op: replace
  path: /spec/initContainers/0/env/6/value
  value: https://main.groupmembership-system.svc:7700
- op: replace
  path: /spec/volumes/0/projected/sources/0/configMap/name
  value: groupmembership-ca.groupmembership-system.main

