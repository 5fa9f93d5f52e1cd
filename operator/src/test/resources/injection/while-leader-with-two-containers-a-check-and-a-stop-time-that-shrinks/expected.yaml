- op: replace
  path: /metadata/name
  value: worker-1
- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: jobs
- op: replace
  path: /metadata/annotations/groupmembership.io~1containers
  value: "app,helper"
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1stop-time
  value: 20s
- op: add
  path: /metadata/annotations/groupmembership.io~1check
  value: https://127.0.0.1:8443/health?of=$(USER)
- op: add
  path: /metadata/annotations/groupmembership.io~1check-ca
  value: /etc/app/tls/ca.crt
- op: add
  path: /metadata/annotations/groupmembership.io~1check-host
  value: worker.shop.svc
- op: add
  path: /metadata/annotations/groupmembership.io~1check-interval
  value: 1.5s
- op: add
  path: /metadata/annotations/groupmembership.io~1check-timeout
  value: 1s
- op: add
  path: /metadata/annotations/groupmembership.io~1check-failures
  value: "5"
- op: add
  path: /metadata/annotations/groupmembership.io~1check-start
  value: 2m
- op: replace
  path: /spec/containers/0/image
  value: shop/worker:1
- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/command
  value:
  - /.groupmembership/gm-launcher
  - --port
  - "7117"
  - --
  - /worker
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - name: config
    mountPath: /etc/app
  - name: tls
    mountPath: /etc/app/tls
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
- op: add
  path: /spec/containers/1
  value:
    name: helper
    image: shop/helper:1
    command:
    - /.groupmembership/gm-launcher
    - --port
    - "7117"
    - --
    - /helper
    volumeMounts:
    - mountPath: /.groupmembership
      name: groupmembership-launcher
      readOnly: true
- op: replace
  path: /spec/initContainers/0/env/5/value
  value: jobs
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7118
- op: add
  path: /spec/initContainers/0/env/15
  value:
    name: GM_WHILE_LEADER
    value: "true"
- op: add
  path: /spec/initContainers/0/env/16
  value:
    name: GM_LAUNCHERS
    value: "2"
- op: add
  path: /spec/initContainers/0/env/17
  value:
    name: GM_STOP_TIME
    value: 20s
- op: add
  path: /spec/initContainers/0/env/18
  value:
    name: GM_CHECK
    value: https://127.0.0.1:8443/health?of=$$(USER)
- op: add
  path: /spec/initContainers/0/env/19
  value:
    name: GM_CHECK_INTERVAL
    value: 1500ms
- op: add
  path: /spec/initContainers/0/env/20
  value:
    name: GM_CHECK_TIMEOUT
    value: 1s
- op: add
  path: /spec/initContainers/0/env/21
  value:
    name: GM_CHECK_START
    value: 2m
- op: add
  path: /spec/initContainers/0/env/22
  value:
    name: GM_CHECK_FAILURES
    value: "5"
- op: add
  path: /spec/initContainers/0/env/23
  value:
    name: GM_CHECK_HOST
    value: worker.shop.svc
- op: add
  path: /spec/initContainers/0/env/24
  value:
    name: GM_CHECK_CA
    value: /var/run/groupmembership-check/ca.crt
- op: add
  path: /spec/initContainers/0/lifecycle/postStart/exec/command/1
  value: --install
- op: add
  path: /spec/initContainers/0/lifecycle/postStart/exec/command/2
  value: /.groupmembership/gm-launcher
- op: add
  path: /spec/initContainers/0/volumeMounts/1
  value:
    mountPath: /var/run/groupmembership-check
    name: tls
    readOnly: true
- op: add
  path: /spec/initContainers/0/volumeMounts/2
  value:
    mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: false
- op: add
  path: /spec/initContainers/1
  value:
    name: migrate
    image: shop/migrate:1
- op: add
  path: /spec/volumes/0
  value:
    name: config
    configMap:
      name: worker
- op: add
  path: /spec/volumes/1
  value:
    name: tls
    secret:
      secretName: worker
- op: add
  path: /spec/volumes/3
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher

