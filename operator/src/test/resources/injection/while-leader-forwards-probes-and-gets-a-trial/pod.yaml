apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: rs-1, controller: true}
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/command: '["/bin/web", "--home=$HOME"]'
spec:
  terminationGracePeriodSeconds: 45
  containers:
    - name: app
      image: shop/web:1
      args: [--verbose]
      ports: [{name: http, containerPort: 8080}]
      startupProbe: {tcpSocket: {port: http}, periodSeconds: 2, failureThreshold: 30}
      livenessProbe:
        httpGet: {path: "live now?é=100%", port: 8443, scheme: HTTPS, httpHeaders: [{name: Host, value: shop.example}]}
        initialDelaySeconds: 20
        terminationGracePeriodSeconds: 5
      readinessProbe: {httpGet: {path: /ready, port: http, host: "::1"}, timeoutSeconds: 5, successThreshold: 2}
