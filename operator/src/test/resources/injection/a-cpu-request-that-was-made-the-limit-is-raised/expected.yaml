- op: remove
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
- op: remove
  path: /metadata/annotations/config.linkerd.io~1skip-outbound-ports
- op: replace
  path: /metadata/annotations/groupmembership.io~1cluster
  value: shop/main
- op: remove
  path: /metadata/annotations/groupmembership.io~1containers
- op: replace
  path: /metadata/annotations/groupmembership.io~1injected
  value: docker.io/groupmembership/sidecar:0
- op: remove
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts
- op: remove
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeOutboundPorts
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/0
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: remove
  path: /spec/initContainers/0/env/1
- op: replace
  path: /spec/initContainers/0/image
  value: docker.io/groupmembership/sidecar:0
- op: remove
  path: /spec/initContainers/0/imagePullPolicy
- op: remove
  path: /spec/initContainers/0/lifecycle
- op: remove
  path: /spec/initContainers/0/livenessProbe
- op: remove
  path: /spec/initContainers/0/ports
- op: remove
  path: /spec/initContainers/0/resources/limits/memory
- op: add
  path: /spec/initContainers/0/resources/limits/cpu
  value: 100m
- op: replace
  path: /spec/initContainers/0/resources/requests/cpu
  value: 100m
- op: remove
  path: /spec/initContainers/0/resources/requests/memory
- op: remove
  path: /spec/initContainers/0/securityContext
- op: remove
  path: /spec/initContainers/0/terminationMessagePolicy
- op: remove
  path: /spec/initContainers/0/volumeMounts
- op: remove
  path: /spec/volumes

