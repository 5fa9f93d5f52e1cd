apiVersion: v1
kind: Pod
metadata:
  name: worker-1
  labels:
    groupmembership.io/group: jobs
  annotations:
    groupmembership.io/run: while-leader
    groupmembership.io/containers: app,helper
    groupmembership.io/stop-time: 20s
    groupmembership.io/check: https://127.0.0.1:8443/health?of=$(USER)
    groupmembership.io/check-ca: /etc/app/tls/ca.crt
    groupmembership.io/check-host: worker.shop.svc
    groupmembership.io/check-interval: 1.5s
    groupmembership.io/check-timeout: 1s
    groupmembership.io/check-failures: "5"
    groupmembership.io/check-start: 2m
spec:
  volumes:
    - {name: config, configMap: {name: worker}}
    - {name: tls, secret: {secretName: worker}}
  initContainers:
    - {name: migrate, image: shop/migrate:1}
  containers:
    - name: app
      image: shop/worker:1
      command: [/worker]
      volumeMounts:
        - {name: config, mountPath: /etc/app}
        - {name: tls, mountPath: /etc/app/tls}
    - name: helper
      image: shop/helper:1
      command: [/helper]
