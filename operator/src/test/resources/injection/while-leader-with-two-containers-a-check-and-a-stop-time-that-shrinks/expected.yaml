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
  path: /metadata/annotations/groupmembership.io~1containers
  value: "app,helper"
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
- op: remove
  path: /spec/initContainers/0/env
- op: remove
  path: /spec/initContainers/0/livenessProbe
- op: replace
  path: /spec/initContainers/0/name
  value: groupmembership-launcher
- op: remove
  path: /spec/initContainers/0/ports
- op: remove
  path: /spec/initContainers/0/restartPolicy
- op: remove
  path: /spec/initContainers/0/startupProbe
- op: replace
  path: /spec/initContainers/0/volumeMounts/0/mountPath
  value: /.groupmembership
- op: replace
  path: /spec/initContainers/0/volumeMounts/0/name
  value: groupmembership-launcher
- op: remove
  path: /spec/initContainers/0/volumeMounts/0/readOnly
- op: add
  path: /spec/initContainers/0/command
  value:
  - /app/gm-launcher
  - --install
  - /.groupmembership/gm-launcher
- op: add
  path: /spec/initContainers/1
  value:
    env:
    - name: GM_NAMESPACE
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.namespace
    - name: GM_MEMBER_ID
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
    - name: GM_POD_UID
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.uid
    - name: GM_K8S_NODE
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: spec.nodeName
    - name: GM_POD_IP
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: status.podIP
    - name: GM_GROUP
      value: jobs
    - name: GM_SERVER
      value: https://main.shop.svc:7700
    - name: GM_ADDRESS
      value: $(GM_POD_IP):7118
    - name: GM_HEARTBEAT_ADDRESS
      value: $(GM_POD_IP):7118
    - name: GM_LISTEN
      value: 127.0.0.1:7117
    - name: GM_PROBE_LISTEN
      value: $(GM_POD_IP):7118
    - name: GM_WHEN_REPLACED
      value: wait
    - name: GM_CA
      value: /var/run/secrets/groupmembership.io/ca.crt
    - name: GM_TOKEN_FILE
      value: /var/run/secrets/groupmembership.io/token
    - name: GM_WHILE_LEADER
      value: "true"
    - name: GM_STOP_TIME
      value: 20s
    - name: GM_CHECK
      value: https://127.0.0.1:8443/health?of=$$(USER)
    - name: GM_CHECK_INTERVAL
      value: 1500ms
    - name: GM_CHECK_TIMEOUT
      value: 1s
    - name: GM_CHECK_START
      value: 2m
    - name: GM_CHECK_FAILURES
      value: "5"
    - name: GM_CHECK_HOST
      value: worker.shop.svc
    - name: GM_CHECK_CA
      value: /var/run/groupmembership-check/ca.crt
    image: docker.io/groupmembership/sidecar:1
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 6
      httpGet:
        path: /healthz
        port: 7118
      periodSeconds: 10
      timeoutSeconds: 5
    name: groupmembership
    ports:
    - containerPort: 7118
      name: gm-heartbeat
      protocol: UDP
    - containerPort: 7118
      name: gm-health
      protocol: TCP
    resources:
      limits:
        memory: 96Mi
      requests:
        cpu: 10m
        memory: 48Mi
    restartPolicy: Always
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      privileged: false
      readOnlyRootFilesystem: true
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    startupProbe:
      failureThreshold: 2147483647
      httpGet:
        path: /healthz
        port: 7118
      periodSeconds: 1
      timeoutSeconds: 1
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /var/run/secrets/groupmembership.io
      name: groupmembership-identity
      readOnly: true
    - mountPath: /var/run/groupmembership-check
      name: tls
      readOnly: true
- op: add
  path: /spec/initContainers/2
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

