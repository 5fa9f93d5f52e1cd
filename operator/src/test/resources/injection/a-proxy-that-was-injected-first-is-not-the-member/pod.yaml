apiVersion: v1
kind: Pod
metadata:
  name: app-1
  labels:
    groupmembership.io/group: payments
spec:
  containers:
    - name: linkerd-proxy
      image: linkerd/proxy
      ports:
        - containerPort: 4143
    - name: app
      image: shop/app:1
      ports:
        - containerPort: 8080
