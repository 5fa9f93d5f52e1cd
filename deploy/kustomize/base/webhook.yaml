# The webhook that injects sidecars: two replicas, which both serve. The controller creates its certificate in the
# Secret groupmembership-webhook-tls, and adds the CA to the configuration below. Until then, the webhook's pods wait
# for the Secret, and pods with the label are refused.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
  labels: {app.kubernetes.io/name: groupmembership-webhook}
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-webhook}
  template:
    metadata:
      labels: {app.kubernetes.io/name: groupmembership-webhook}
      annotations: {instrumentation.opentelemetry.io/inject-java: "false"}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      serviceAccountName: groupmembership-webhook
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
            matchLabels: {app.kubernetes.io/name: groupmembership-webhook}
      containers:
        - name: webhook
          image: groupmembership/operator:0.7.0
          imagePullPolicy: IfNotPresent
          env:
            - {name: GM_ROLE, value: webhook}
            - name: OPERATOR_NAMESPACE
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}
            - name: POD_NAME
              valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}
            # /mutate uses https; health and metrics use plain http, on the management port
            - {name: QUARKUS_HTTP_HOST, value: 0.0.0.0}
            - {name: QUARKUS_HTTP_SSL_PORT, value: "8443"}
            - {name: QUARKUS_HTTP_INSECURE_REQUESTS, value: disabled}
            - {name: QUARKUS_HTTP_TLS_CONFIGURATION_NAME, value: webhook}
            - {name: QUARKUS_TLS__WEBHOOK__KEY_STORE_PEM__0__CERT, value: /etc/groupmembership/tls/tls.crt}
            - {name: QUARKUS_TLS__WEBHOOK__KEY_STORE_PEM__0__KEY, value: /etc/groupmembership/tls/tls.key}
            - {name: QUARKUS_TLS__WEBHOOK__RELOAD_PERIOD, value: 30s}
          ports:
            - {name: https, containerPort: 8443}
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
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tls, mountPath: /etc/groupmembership/tls, readOnly: true}
      volumes:
        - name: tls
          secret:
            secretName: groupmembership-webhook-tls
            defaultMode: 0444
---
apiVersion: v1
kind: Service
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
  labels: {app.kubernetes.io/name: groupmembership-webhook}
spec:
  selector: {app.kubernetes.io/name: groupmembership-webhook}
  ports:
    - {name: https, port: 443, targetPort: https}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: groupmembership-webhook}
---
# Called only for new pods with the label, for pods with a sidecar that get the label or another value of it, and for
# Services that ask to reach only a leader.
# Only the controller sets caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: groupmembership
  annotations:
    # otherwise AKS takes over namespaceSelector, and the next upgrade fails with a conflict
    admissions.enforcer/disabled: "true"
webhooks:
  - name: inject.groupmembership.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: groupmembership-webhook
        namespace: groupmembership-system
        path: /mutate
    objectSelector:
      matchExpressions:
        - {key: groupmembership.io/group, operator: Exists}
    matchConditions:
      - name: created-or-labelled
        expression: >-
          request.operation == 'CREATE'
          || has(object.metadata.labels) && 'groupmembership.io/group' in object.metadata.labels
          && !(has(oldObject.metadata.labels) && 'groupmembership.io/group' in oldObject.metadata.labels
          && oldObject.metadata.labels['groupmembership.io/group'] == object.metadata.labels['groupmembership.io/group'])
          && has(object.spec.initContainers) && object.spec.initContainers.exists(c, c.name == 'groupmembership')
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system]
    rules:
      - operations: [CREATE, UPDATE]
        apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        scope: Namespaced
    failurePolicy: Fail
    timeoutSeconds: 15
    reinvocationPolicy: IfNeeded
    sideEffects: NoneOnDryRun
  - name: services.groupmembership.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: groupmembership-webhook
        namespace: groupmembership-system
        path: /mutate
    matchConditions:
      - name: asked
        expression: >-
          [object, oldObject].exists(service, service != null && (
          has(service.metadata.annotations) && 'groupmembership.io/leader-of' in service.metadata.annotations
          || has(service.metadata.labels) && 'groupmembership.io/leader-of' in service.metadata.labels))
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system]
    rules:
      - operations: [CREATE, UPDATE]
        apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        scope: Namespaced
    failurePolicy: Fail
    timeoutSeconds: 10
    sideEffects: None
