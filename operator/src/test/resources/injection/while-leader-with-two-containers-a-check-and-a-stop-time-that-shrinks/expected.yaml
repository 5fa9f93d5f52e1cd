apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/containers: "app,helper"
    groupmembership.io/stop-time: 20s
    groupmembership.io/check: https://127.0.0.1:8443/health?of=$(USER)
    groupmembership.io/check-ca: /etc/app/tls/ca.crt
    groupmembership.io/check-host: worker.shop.svc
    groupmembership.io/check-interval: 1.5s
    groupmembership.io/check-timeout: 1s
    groupmembership.io/check-failures: "5"
    groupmembership.io/check-start: 2m
    config.linkerd.io/skip-inbound-ports: "7118"
    config.linkerd.io/skip-outbound-ports: "7700"
    groupmembership.io/cluster: main
    groupmembership.io/injected: docker.io/groupmembership/sidecar:1
    traffic.sidecar.istio.io/excludeInboundPorts: "7118"
    traffic.sidecar.istio.io/excludeOutboundPorts: "7700"
spec:
  volumes:
  - name: config
    configMap:
      name: worker
  - name: tls
    secret:
      secretName: worker
  - name: groupmembership-identity
    projected:
      sources:
      - configMap:
          items:
          - key: ca.crt
            path: ca.crt
          name: groupmembership-ca.shop.main
      - serviceAccountToken:
          audience: groupmembership.io
          expirationSeconds: 3600
          path: token
  - emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher
  initContainers:
  - command:
    - /app/gm-launcher
    - --install
    - /.groupmembership/gm-launcher
    image: docker.io/groupmembership/sidecar:1
    imagePullPolicy: IfNotPresent
    name: groupmembership-launcher
    resources:
      limits:
        memory: 96Mi
      requests:
        cpu: 10m
        memory: 48Mi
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
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /.groupmembership
      name: groupmembership-launcher
  - env:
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
  - name: migrate
    image: shop/migrate:1
  containers:
  - name: app
    image: shop/worker:1
    command:
    - /.groupmembership/gm-launcher
    - --port
    - "7117"
    - --
    - /worker
    volumeMounts:
    - name: config
      mountPath: /etc/app
    - name: tls
      mountPath: /etc/app/tls
    - mountPath: /.groupmembership
      name: groupmembership-launcher
      readOnly: true
  - name: helper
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

