apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/check: '["/role", "check"]'
    groupmembership.io/standby-check: '["sh", "-c", "test $(role) = replica"]'
    groupmembership.io/stop-command: '["/role", "demote"]'
    groupmembership.io/readiness: joined
spec:
  containers:
    - name: app
      image: shop/worker:1
      command: [/promote]
    - name: data
      image: shop/database:1
      command: [/serve]
      readinessProbe: {exec: {command: [/has-synced]}}
      livenessProbe: {tcpSocket: {port: 6379}}
