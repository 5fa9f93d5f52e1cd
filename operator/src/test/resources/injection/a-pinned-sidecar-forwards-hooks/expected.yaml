- op: replace
  path: /metadata/name
  value: web-1
- op: replace
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
  value: "7118,7119"
- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: mirror.example:5000/sidecar:0.6.0
- op: replace
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts
  value: "7118,7119"
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: add
  path: /metadata/annotations/groupmembership.io~1trial-limit
  value: 80s
- op: add
  path: /metadata/ownerReferences
  value:
  - apiVersion: apps/v1
    kind: ReplicaSet
    name: web-5d8
    uid: "1"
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
  - "5"
  - --probe
  - "7119"
  - /probes/app/start
  - "0"
  - /ready
  - --with
  - "7"
  - --hook
  - "7119"
  - /probes/app/prestop
  - "0"
  - sh
  - -c
  - flush $$(date)
  - --
  - /web
- op: add
  path: /spec/containers/0/lifecycle
  value:
    postStart:
      exec:
        command:
        - /register
    preStop:
      exec:
        command:
        - /.groupmembership/gm-launcher
        - --hook
        - "7119"
        - /probes/app/prestop
        - "0"
        - sh
        - -c
        - flush $(date)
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
      - /ready
    timeoutSeconds: 3
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
- op: add
  path: /spec/containers/1
  value:
    name: proxy
    image: shop/proxy:1
    livenessProbe:
      httpGet:
        path: /probes/proxy/liveness
        port: 7119
      timeoutSeconds: 3
    volumeMounts:
    - mountPath: /.groupmembership
      name: groupmembership-launcher
      readOnly: true
- op: add
  path: /spec/containers/2
  value:
    name: exporter
    image: shop/exporter:1
    livenessProbe:
      grpc:
        port: 9000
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
    value: "[{\"container\":\"app\",\"kind\":\"readiness\",\"delay\":0,\"period\":10,\"timeout\":1,\"successes\":1,\"failures\":3},{\"container\":\"proxy\",\"kind\":\"liveness\",\"scheme\":\"tcp\",\"port\":8080,\"delay\":0,\"period\":10,\"timeout\":1,\"successes\":1,\"failures\":3,\"optional\":true}]"
- op: add
  path: /spec/initContainers/0/env/18
  value:
    name: GM_FORWARD_PORT
    value: "7119"
- op: add
  path: /spec/initContainers/0/env/19
  value:
    name: GM_FORWARD_HOOKS
    value: "[{\"container\":\"app\",\"kind\":\"prestop\",\"delay\":0,\"period\":10,\"timeout\":86400,\"successes\":1,\"failures\":3}]"
- op: add
  path: /spec/initContainers/0/env/20
  value:
    name: GM_TRIAL
    value: 10s
- op: add
  path: /spec/initContainers/0/env/21
  value:
    name: GM_TRIAL_FILE
    value: /var/run/groupmembership-trial/state
- op: add
  path: /spec/initContainers/0/env/22
  value:
    name: GM_STOP_GRACE
    value: 30s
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
  path: /spec/volumes/1
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher
- op: add
  path: /spec/volumes/2
  value:
    downwardAPI:
      items:
      - fieldRef:
          apiVersion: v1
          fieldPath: "metadata.annotations['groupmembership.io/trial-state']"
        path: state
    name: groupmembership-trial

