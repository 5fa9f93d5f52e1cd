apiVersion: v1
kind: Pod
metadata:
  name: app-1
  labels:
    groupmembership.io/group: payments
  annotations:
    groupmembership.io/injected: docker.io/groupmembership/sidecar:0
    groupmembership.io/cluster: main
spec:
  initContainers:
  - name: groupmembership
    restartPolicy: Always
    env:
    - name: GM_SERVER
      value: https://main.shop.svc:7700
  containers:
  - name: app
    env:
    - name: GM_SERVER
      value: https://main.production.svc:7700
  volumes:
  - name: groupmembership-identity
    projected:
      sources:
      - configMap:
          name: groupmembership-ca.shop.main

