- op: remove
  path: /metadata/name
- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: reports
- op: add
  path: /metadata/labels/batch.kubernetes.io~1job-name
  value: report
- op: replace
  path: /metadata/annotations/groupmembership.io~1containers
  value: report
- op: add
  path: /metadata/generateName
  value: report-
- op: replace
  path: /spec/containers/0/name
  value: report
- op: replace
  path: /spec/containers/0/image
  value: shop/report:1
- op: remove
  path: /spec/containers/0/ports
- op: replace
  path: /spec/initContainers/0/env/5/value
  value: reports
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: copy
  from: /spec/initContainers/0/imagePullPolicy
  path: /spec/restartPolicy

