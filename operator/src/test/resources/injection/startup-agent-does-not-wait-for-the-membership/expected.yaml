- op: add
  path: /metadata/annotations/groupmembership.io~1startup
  value: agent

