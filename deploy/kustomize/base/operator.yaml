# The controller: two replicas, one of which leads and does the work.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
  labels: {app.kubernetes.io/name: groupmembership-operator}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: groupmembership-operator}
      annotations: {instrumentation.opentelemetry.io/inject-java: "false"}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      serviceAccountName: groupmembership-operator
      priorityClassName: groupmembership
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: groupmembership-operator}
      containers:
        - name: operator
          image: groupmembership/operator
          imagePullPolicy: IfNotPresent
          env:
            - {name: GM_ROLE, value: controller}
            - name: OPERATOR_NAMESPACE
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}
            - name: POD_NAME
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /q/health/live, port: http}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /q/health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /q/health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 192Mi}
            limits: {memory: 384Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-operator}
