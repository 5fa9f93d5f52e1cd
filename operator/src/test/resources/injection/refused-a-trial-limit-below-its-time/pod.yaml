apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: rs-1, controller: true}
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/trial-time: 1m
    groupmembership.io/trial-limit: 30s
spec:
  containers:
    - {name: app, image: shop/web:1, command: [/bin/web]}
