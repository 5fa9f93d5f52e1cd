- op: add
  path: /metadata/annotations/groupmembership.io~1pass-through
  value: "true"
- op: add
  path: /spec/initContainers/0/env/15
  value:
    name: GM_PASS_THROUGH
    value: "true"

