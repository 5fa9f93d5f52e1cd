apiVersion: v1
kind: Pod
metadata:
  name: app-1
  labels:
    groupmembership.io/group: payments
  annotations:
    config.linkerd.io/skip-inbound-ports: "7118"
    config.linkerd.io/skip-outbound-ports: "7700"
    groupmembership.io/cluster: main
    groupmembership.io/containers: app
    groupmembership.io/injected: docker.io/groupmembership/sidecar:1
    traffic.sidecar.istio.io/excludeInboundPorts: "7118"
    traffic.sidecar.istio.io/excludeOutboundPorts: "7700"
spec:
  containers:
  - name: app
    image: shop/app:1
    ports:
    - containerPort: 8080
  initContainers:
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
      value: payments
    - name: GM_SERVER
      value: https://main.shop.svc:7700
    - name: GM_ADDRESS
      value: $(GM_POD_IP):8080
    - name: GM_HEARTBEAT_ADDRESS
      value: $(GM_POD_IP):7118
    - name: GM_LISTEN
      value: 127.0.0.1:7117
    - name: GM_PROBE_LISTEN
      value: $(GM_POD_IP):7118
    - name: GM_WHEN_REPLACED
      value: wait
    - name: GROUPMEMBERSHIP_INJECTED
      value: "true"
    - name: GM_CA
      value: /var/run/secrets/groupmembership.io/ca.crt
    - name: GM_TOKEN_FILE
      value: /var/run/secrets/groupmembership.io/token
    image: docker.io/groupmembership/sidecar:1
    imagePullPolicy: Never
    lifecycle:
      postStart:
        exec:
          command:
          - /app/gm-launcher
          - --await
          - "7117"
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
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /var/run/secrets/groupmembership.io
      name: groupmembership-identity
      readOnly: true
  volumes:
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

