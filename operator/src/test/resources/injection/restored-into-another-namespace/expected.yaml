- op: remove
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
- op: remove
  path: /metadata/annotations/config.linkerd.io~1skip-outbound-ports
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
  path: /spec/containers/0/image
- op: remove
  path: /spec/containers/0/ports
- op: add
  path: /spec/containers/0/env
  value:
  - name: GM_SERVER
    value: https://main.production.svc:7700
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
- op: remove
  path: /spec/initContainers/0/image
- op: remove
  path: /spec/initContainers/0/imagePullPolicy
- op: remove
  path: /spec/initContainers/0/lifecycle
- op: remove
  path: /spec/initContainers/0/livenessProbe
- op: remove
  path: /spec/initContainers/0/ports
- op: remove
  path: /spec/initContainers/0/resources
- op: remove
  path: /spec/initContainers/0/securityContext
- op: remove
  path: /spec/initContainers/0/terminationMessagePolicy
- op: remove
  path: /spec/initContainers/0/volumeMounts
- op: remove
  path: /spec/volumes/0/projected/sources/0/configMap/items
- op: remove
  path: /spec/volumes/0/projected/sources/1

