- op: replace
  path: /metadata/name
  value: web-1
- op: replace
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
  value: "7218"
- op: replace
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts
  value: "7218"
- op: add
  path: /metadata/annotations/groupmembership.io~1host-ports
  value: "7217, 7218"
- op: replace
  path: /spec/containers/0/image
  value: shop/web:1
- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/command
  value:
  - /bin/web
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7218
- op: replace
  path: /spec/initContainers/0/env/8/value
  value: $(GM_POD_IP):7218
- op: replace
  path: /spec/initContainers/0/env/9/value
  value: 127.0.0.1:7217
- op: replace
  path: /spec/initContainers/0/env/10/value
  value: $(GM_POD_IP):7218
- op: replace
  path: /spec/initContainers/0/lifecycle/postStart/exec/command/2
  value: "7217"
- op: replace
  path: /spec/initContainers/0/livenessProbe/httpGet/port
  value: 7218
- op: replace
  path: /spec/initContainers/0/ports/0/containerPort
  value: 7218
- op: add
  path: /spec/initContainers/0/ports/0/hostPort
  value: 7218
- op: replace
  path: /spec/initContainers/0/ports/1/containerPort
  value: 7218
- op: add
  path: /spec/initContainers/0/ports/1/hostPort
  value: 7218
- op: add
  path: /spec/initContainers/0/ports/2
  value:
    containerPort: 7217
    hostPort: 7217
    name: gm-local
    protocol: TCP
- op: add
  path: /spec/hostNetwork
  value: true
- op: add
  path: /spec/hostAliases
  value:
  - hostnames:
    - main.shop.svc
    ip: 10.43.0.7

