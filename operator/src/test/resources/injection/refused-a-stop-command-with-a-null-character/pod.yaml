apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/stop-command: '["a\u0000b"]'
spec:
  containers:
    - name: app
      image: shop/worker:1
      command: [/promote]
