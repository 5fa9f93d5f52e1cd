apiVersion: v1
kind: Pod
metadata:
  name: app-1
  labels:
    groupmembership.io/group: payments
  annotations:
    groupmembership.io/injected: docker.io/groupmembership/sidecar:0
    groupmembership.io/cluster: shop/main
spec:
  initContainers:
    - name: groupmembership
      image: docker.io/groupmembership/sidecar:0
      restartPolicy: Always
      env: [{name: GM_SERVER, value: "https://main.shop.svc:7700"}]
      resources: {requests: {cpu: 10m}, limits: {cpu: 10m}}
  containers:
    - name: app
      image: shop/app:1
      ports:
        - containerPort: 8080
