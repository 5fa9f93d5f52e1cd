apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/command: /bin/web --verbose
spec:
  containers:
    - {name: app, image: shop/web:1}
