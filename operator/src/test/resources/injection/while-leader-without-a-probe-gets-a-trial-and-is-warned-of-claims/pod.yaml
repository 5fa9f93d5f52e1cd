apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: rs-1, controller: true}
  annotations:
    groupmembership.io/run: while-leader
spec:
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
  containers:
    - {name: app, image: shop/web:1, command: [/bin/web], volumeMounts: [{name: data, mountPath: /data}]}
