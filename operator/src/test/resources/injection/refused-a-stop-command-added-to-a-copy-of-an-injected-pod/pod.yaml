apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/stop-command: '["/demote"]'
    groupmembership.io/injected: docker.io/groupmembership/sidecar:1
    groupmembership.io/cluster: shop/main
spec:
  initContainers:
    - name: groupmembership
      image: docker.io/groupmembership/sidecar:1
      restartPolicy: Always
      env: [{name: GM_WHILE_LEADER, value: "true"}]
  containers:
    - name: app
      image: shop/worker:1
      command: [/.groupmembership/gm-launcher, --port, "7117", --, /worker]
