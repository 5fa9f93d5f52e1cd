- op: replace
  path: /metadata/name
  value: worker-1
- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: jobs
- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: mirror.example:5000/sidecar:0.6.0
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1standby-check
  value: http://127.0.0.1:8080/synced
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
  - /promote
- op: add
  path: /spec/containers/0/volumeMounts
  value:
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
    value: "1"
- op: add
  path: /spec/initContainers/0/env/17
  value:
    name: GM_STANDBY_CHECK
    value: http://127.0.0.1:8080/synced
- op: replace
  path: /spec/initContainers/0/image
  value: mirror.example:5000/sidecar:0.6.0
- op: replace
  path: /spec/initContainers/0/imagePullPolicy
  value: IfNotPresent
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
  path: /spec/initContainers/0/readinessProbe
  value:
    failureThreshold: 3
    httpGet:
      httpHeaders:
      - name: GM-Standby
        value: fit
      path: /healthz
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

