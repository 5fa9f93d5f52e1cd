- op: add
  path: /metadata/annotations/groupmembership.io~1metadata
  value: "zone=eu-1, price=$(5)=x ,empty="
- op: add
  path: /spec/initContainers/0/env/15
  value:
    name: GM_METADATA
    value: "zone=eu-1,price=$$(5)=x,empty="

