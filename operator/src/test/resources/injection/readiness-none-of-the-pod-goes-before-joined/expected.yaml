- op: add
  path: /metadata/annotations/groupmembership.io~1readiness
  value: none

