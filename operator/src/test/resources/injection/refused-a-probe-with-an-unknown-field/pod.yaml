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
    - {name: app, image: shop/web:1, command: [/web], livenessProbe: {httpGet: {port: 80, protocol: HTTP2}}}
