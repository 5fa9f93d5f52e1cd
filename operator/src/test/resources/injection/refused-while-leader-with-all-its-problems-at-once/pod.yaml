apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/lead: ready
spec:
  containers:
    - name: app
      image: shop/web:1
      livenessProbe: {grpc: {port: 9000}}
      readinessProbe: {tcpSocket: {port: web}}
