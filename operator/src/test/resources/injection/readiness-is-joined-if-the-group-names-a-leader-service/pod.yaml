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
      ports:
        - containerPort: 8080
