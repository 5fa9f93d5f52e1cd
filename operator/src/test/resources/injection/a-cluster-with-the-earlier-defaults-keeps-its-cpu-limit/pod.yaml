apiVersion: v1
kind: Pod
metadata:
  name: app-1
  labels:
    groupmembership.io/group: payments
spec:
  containers:
    - name: app
      image: shop/app:1
      resources:
        requests: {cpu: 500m, memory: 1Gi}
        limits: {cpu: "1", memory: 1Gi}
