apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/check: tcp://127.0.0.1
spec:
  containers:
    - name: app
      image: shop/worker:1
      command: [/worker]
