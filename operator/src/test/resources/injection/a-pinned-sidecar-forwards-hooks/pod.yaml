apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-5d8, uid: "1", controller: true}]
  annotations:
    groupmembership.io/run: while-leader
spec:
  containers:
    - name: app
      image: shop/web:1
      command: [/web]
      lifecycle:
        postStart: {exec: {command: [/register]}}
        preStop: {exec: {command: [sh, -c, "flush $(date)"]}}
      readinessProbe: {exec: {command: [/ready]}}
    - name: proxy
      image: shop/proxy:1
      livenessProbe: {tcpSocket: {port: 8080}}
    - name: exporter
      image: shop/exporter:1
      livenessProbe: {grpc: {port: 9000}}
