apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  annotations:
    groupmembership.io/host-ports: "7217,7217"
spec:
  hostNetwork: true
  containers:
    - {name: app, image: shop/web:1, command: [/bin/web]}
