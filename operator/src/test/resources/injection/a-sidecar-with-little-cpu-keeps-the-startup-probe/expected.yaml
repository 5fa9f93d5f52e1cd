- op: remove
  path: /spec/initContainers/0/lifecycle
- op: remove
  path: /spec/initContainers/0/resources/limits/memory
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 20m
- op: remove
  path: /spec/initContainers/0/resources/requests
- op: add
  path: /spec/initContainers/0/command
  value:
  - /app/gm-launcher
  - --listen
  - "7117"
  - --
  - java
  - '@/app/jvm.args'
  - -jar
  - /app/sidecar.jar
- op: add
  path: /spec/initContainers/0/startupProbe
  value:
    failureThreshold: 2147483647
    httpGet:
      path: /healthz
      port: 7118
    periodSeconds: 1
    timeoutSeconds: 1

