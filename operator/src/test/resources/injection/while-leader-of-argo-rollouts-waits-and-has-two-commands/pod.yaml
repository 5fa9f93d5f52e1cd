apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments, rollouts-pod-template-hash: 5d8}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-5d8, uid: "1", controller: true}]
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/containers: app,proxy
    groupmembership.io/command: '{"app": ["/web"], "proxy": ["/proxy"]}'
spec:
  containers:
    - {name: app, image: shop/web:1}
    - {name: proxy, image: shop/proxy:1}
