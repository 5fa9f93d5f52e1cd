# Five members of the group payments. Only the label on the pod template is required.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 5
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop, groupmembership.io/group: payments}
      annotations:
        # required only if several clusters allow the namespace
        groupmembership.io/cluster: demo
        # metadata that other members can read
        groupmembership.io/metadata: tier=web,weight=10
    spec:
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: app
          # replace this with your application, which can ask its sidecar at 127.0.0.1:7117: see docs/elect-a-leader.md
          image: busybox:1
          command: [httpd, -f, -p, "8080", -h, /www]
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: www, mountPath: /www}
      volumes:
        - {name: www, emptyDir: {}}
