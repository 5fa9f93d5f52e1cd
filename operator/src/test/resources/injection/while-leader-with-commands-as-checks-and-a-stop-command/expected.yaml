- op: replace
  path: /metadata/name
  value: worker-1
- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: jobs
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1check
  value: "[\"/role\", \"check\"]"
- op: add
  path: /metadata/annotations/groupmembership.io~1standby-check
  value: "[\"sh\", \"-c\", \"test $(role) = replica\"]"
- op: add
  path: /metadata/annotations/groupmembership.io~1stop-command
  value: "[\"/role\", \"demote\"]"
- op: add
  path: /metadata/annotations/groupmembership.io~1readiness
  value: joined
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
  - --with
  - "6"
  - --check
  - "7119"
  - /checks/check
  - "0"
  - /role
  - check
  - --with
  - "7"
  - --standby-check
  - "7119"
  - /checks/standby-check
  - "0"
  - sh
  - -c
  - test $$(role) = replica
  - --with
  - "4"
  - --stop-command
  - /.groupmembership-run/marker
  - /role
  - demote
  - --
  - /promote
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
  - mountPath: /.groupmembership-run
    name: groupmembership-run
- op: add
  path: /spec/containers/1
  value:
    name: data
    image: shop/database:1
    command:
    - /serve
    readinessProbe:
      exec:
        command:
        - /has-synced
    livenessProbe:
      tcpSocket:
        port: 6379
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
    value: "1"
- op: add
  path: /spec/initContainers/0/env/17
  value:
    name: GM_CHECK
    value: "[\"/role\", \"check\"]"
- op: add
  path: /spec/initContainers/0/env/18
  value:
    name: GM_STANDBY_CHECK
    value: "[\"sh\", \"-c\", \"test $$(role) = replica\"]"
- op: add
  path: /spec/initContainers/0/env/19
  value:
    name: GM_FORWARD_PORT
    value: "7119"
- op: add
  path: /spec/initContainers/0/lifecycle/postStart/exec/command/1
  value: --install
- op: add
  path: /spec/initContainers/0/lifecycle/postStart/exec/command/2
  value: /.groupmembership/gm-launcher
- op: add
  path: /spec/initContainers/0/volumeMounts/1
  value:
    mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: false
- op: add
  path: /spec/initContainers/0/args
  value:
  - "--launcher-runs=check,standby-check,stop-command"
- op: add
  path: /spec/initContainers/0/readinessProbe
  value:
    failureThreshold: 3
    httpGet:
      httpHeaders:
      - name: GM-Standby
        value: fit
      path: /readyz
      port: 7118
    periodSeconds: 1
    timeoutSeconds: 2
- op: add
  path: /spec/volumes/1
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher
- op: add
  path: /spec/volumes/2
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-run

