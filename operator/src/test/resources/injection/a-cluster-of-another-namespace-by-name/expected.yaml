- op: replace
  path: /metadata/annotations/groupmembership.io~1cluster
  value: ' infra/shared '
- op: replace
  path: /spec/initContainers/0/env/6/value
  value: https://shared.infra.svc:7700
- op: replace
  path: /spec/volumes/0/projected/sources/0/configMap/name
  value: groupmembership-ca.infra.shared

