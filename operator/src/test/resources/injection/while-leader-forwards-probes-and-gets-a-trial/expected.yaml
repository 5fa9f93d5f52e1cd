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
  path: /metadata/annotations/groupmembership.io~1command
  value: "[\"/bin/web\", \"--home=$HOME\"]"
- op: add
  path: /metadata/annotations/groupmembership.io~1trial-limit
  value: 160s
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
- op: add
  path: /spec/containers/0/ports/0/name
  value: http
- op: add
  path: /spec/containers/0/args
  value:
  - --verbose
- op: add
  path: /spec/containers/0/livenessProbe
  value:
    httpGet:
      path: /probes/app/liveness
      port: 7119
    terminationGracePeriodSeconds: 5
    timeoutSeconds: 3
- op: add
  path: /spec/containers/0/readinessProbe
  value:
    httpGet:
      path: /probes/app/readiness
      port: 7119
    successThreshold: 2
    timeoutSeconds: 7
- op: add
  path: /spec/containers/0/command
  value:
  - /.groupmembership/gm-launcher
  - --port
  - "7117"
  - --
  - /bin/web
  - --home=$$HOME
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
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
    value: "[{\"container\":\"app\",\"kind\":\"startup\",\"scheme\":\"tcp\",\"port\":8080,\"delay\":0,\"period\":2,\"timeout\":1,\"successes\":1,\"failures\":30},{\"container\":\"app\",\"kind\":\"liveness\",\"scheme\":\"https\",\"port\":8443,\"path\":\"/live%20now?%C3%A9=100%25\",\"headers\":\"Host: shop.example\",\"delay\":20,\"period\":10,\"timeout\":1,\"successes\":1,\"failures\":3},{\"container\":\"app\",\"kind\":\"readiness\",\"scheme\":\"http\",\"host\":\"[::1]\",\"port\":8080,\"path\":\"/ready\",\"delay\":0,\"period\":10,\"timeout\":5,\"successes\":2,\"failures\":3}]"
- op: add
  path: /spec/initContainers/0/env/18
  value:
    name: GM_FORWARD_PORT
    value: "7119"
- op: add
  path: /spec/initContainers/0/env/19
  value:
    name: GM_TRIAL
    value: 10s
- op: add
  path: /spec/initContainers/0/env/20
  value:
    name: GM_TRIAL_FILE
    value: /var/run/groupmembership-trial/state
- op: add
  path: /spec/initContainers/0/env/21
  value:
    name: GM_STOP_GRACE
    value: 45s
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
- op: add
  path: /spec/terminationGracePeriodSeconds
  value: 45

