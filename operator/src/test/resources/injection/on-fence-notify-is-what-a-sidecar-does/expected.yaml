- op: add
  path: /metadata/annotations/groupmembership.io~1on-fence
  value: notify

