# One active copy and two standbys. Only the pod that leads the group jobs runs its command:
#   kubectl logs -l groupmembership.io/leader=jobs
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 3
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker, groupmembership.io/group: jobs}
      annotations:
        groupmembership.io/run: while-leader
        # optional: the time between SIGTERM and SIGKILL when the pod loses the lead
        groupmembership.io/stop-time: 3s
        # optional: if this fails three times in a row, another pod takes over
        groupmembership.io/check: tcp://127.0.0.1:8080
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: app
          # replace this with your application. Without a command, it needs the annotation groupmembership.io/command
          image: busybox:1
          command: [sh, -c, 'echo "working with token $GM_FENCING_TOKEN"; exec httpd -f -p 8080']
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
