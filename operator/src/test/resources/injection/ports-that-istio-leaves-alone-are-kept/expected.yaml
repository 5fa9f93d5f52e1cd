- op: replace
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts
  value: "9000, 7118"
- op: replace
  path: /metadata/annotations/traffic.sidecar.istio.io~1excludeOutboundPorts
  value: "3306,7700"

