apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/standby-check: http://127.0.0.1:8080/synced
    groupmembership.io/readiness: member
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
