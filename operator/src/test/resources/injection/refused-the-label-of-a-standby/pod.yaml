apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
    groupmembership.io/standby: jobs
spec:
  containers:
    - name: app
      image: shop/worker:1
      command: [/worker]
