- op: remove
  path: /metadata/name
- op: add
  path: /metadata/labels/app
  value: web
- op: add
  path: /metadata/labels/pod-template-hash
  value: 7c9d8b
- op: add
  path: /metadata/annotations/example.com~1note
  value: kept
- op: add
  path: /metadata/annotations/example.com~0odd~1key
  value: kept too
- op: add
  path: /metadata/generateName
  value: app-7c9d8b-
- op: add
  path: /metadata/ownerReferences
  value:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: app-7c9d8b
    uid: 0b4d9f0e-5d1c-4f63-9f0e-1f1d8a6f0c11
    controller: true
- op: copy
  from: /metadata/annotations/groupmembership.io~1containers
  path: /spec/serviceAccountName

