- op: add
  path: /metadata/annotations/groupmembership.io~1wait-for-sidecar
  value: "false"
- op: remove
  path: /spec/initContainers/0/lifecycle
- op: add
  path: /spec/initContainers/0/livenessProbe/initialDelaySeconds
  value: 60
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

