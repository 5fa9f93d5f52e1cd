- op: replace
  path: /metadata/name
  value: web-1
- op: replace
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
  value: "7118,7119"
- op: replace
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts
  value: "7118,7119"
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1trial
  value: "false"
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
  - --with
  - "8"
  - --probe
  - "7119"
  - /probes/app/start
  - "3"
  - test
  - -f
  - /started
  - /bin/ready
  - --
  - /bin/web
- op: add
  path: /spec/containers/0/readinessProbe
  value:
    exec:
      command:
      - /.groupmembership/gm-launcher
      - --probe
      - "7119"
      - /probes/app/readiness
      - "0"
      - /bin/ready
    timeoutSeconds: 3
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
- op: add
  path: /spec/containers/0/livenessProbe
  value:
    exec:
      command:
      - /.groupmembership/gm-launcher
      - --probe
      - "7119"
      - /probes/app/liveness
      - "3"
      - test
      - -f
      - /started
    failureThreshold: 3
    timeoutSeconds: 22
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
    name: GM_FORWARD_PROBES
    value: "[{\"container\":\"app\",\"kind\":\"startup\",\"delay\":0,\"period\":10,\"timeout\":20,\"successes\":1,\"failures\":3},{\"container\":\"app\",\"kind\":\"readiness\",\"delay\":0,\"period\":10,\"timeout\":1,\"successes\":1,\"failures\":3}]"
- op: add
  path: /spec/initContainers/0/env/18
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
  path: /spec/volumes/1
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher

