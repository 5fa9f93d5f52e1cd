apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {groupmembership.io/group: payments}
  ownerReferences:
    - {apiVersion: batch/v1, kind: Job, name: web, uid: rs-1, controller: true}
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/trial: "true"
spec:
  restartPolicy: Never
  containers:
    - {name: app, image: shop/web:1, command: [/bin/web]}
