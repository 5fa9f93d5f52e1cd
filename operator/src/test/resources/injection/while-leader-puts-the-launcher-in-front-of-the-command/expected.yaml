- op: replace
  path: /metadata/name
  value: worker-1
- op: replace
  path: /metadata/labels/groupmembership.io~1group
  value: jobs
- op: add
  path: /metadata/annotations/groupmembership.io~1run
  value: while-leader
- op: copy
  from: /spec/containers/0/name
  path: /metadata/annotations/groupmembership.io~1containers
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
  path: /spec/containers/0/args
  value:
  - --queue
  - orders
- op: add
  path: /spec/containers/0/volumeMounts
  value:
  - mountPath: /.groupmembership
    name: groupmembership-launcher
    readOnly: true
- op: add
  path: /spec/containers/1
  value:
    name: exporter
    image: shop/exporter:1
    livenessProbe:
      tcpSocket:
        port: 9100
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
- op: add
  path: /spec/volumes/1
  value:
    emptyDir:
      medium: Memory
      sizeLimit: 1Mi
    name: groupmembership-launcher

