- op: replace
  path: /metadata/name
  value: web-1
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1trial-limit
  value: 70s
- op: add
  path: /metadata/ownerReferences
  value:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: web
    uid: rs-1
    controller: true
- op: replace
  path: /spec/containers/0/image
  value: shop/web:1
- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/command
  value:
  - /.groupmembership/gm-launcher
  - --port
  - "7117"
  - --
  - /bin/web
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - name: data
    mountPath: /data
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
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
    name: GM_TRIAL
    value: 10s
- op: add
  path: /spec/initContainers/0/env/18
  value:
    name: GM_TRIAL_FILE
    value: /var/run/groupmembership-trial/state
- op: add
  path: /spec/initContainers/0/env/19
  value:
    name: GM_STOP_GRACE
    value: 30s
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
  path: /spec/initContainers/0/volumeMounts/2
  value:
    mountPath: /var/run/groupmembership-trial
    name: groupmembership-trial
    readOnly: true
- op: add
  path: /spec/initContainers/0/readinessProbe
  value:
    failureThreshold: 5
    httpGet:
      path: /healthz?trial=passed
      port: 7118
    periodSeconds: 2
    timeoutSeconds: 2
- op: add
  path: /spec/volumes/0
  value:
    name: data
    persistentVolumeClaim:
      claimName: data
- op: add
  path: /spec/volumes/2
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher
- op: add
  path: /spec/volumes/3
  value:
    downwardAPI:
      items:
      - fieldRef:
          apiVersion: v1
          fieldPath: "metadata.annotations['groupmembership.io/trial-state']"
        path: state
    name: groupmembership-trial

