- op: add
  path: /metadata/labels/groupmembership.io~1group-2
  value: orders
- op: add
  path: /metadata/labels/trust.groupmembership.io~1platform
  value: "true"

