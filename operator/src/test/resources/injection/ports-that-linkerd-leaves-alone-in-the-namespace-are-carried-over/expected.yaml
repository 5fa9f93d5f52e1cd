- op: replace
  path: /metadata/annotations/config.linkerd.io~1skip-inbound-ports
  value: "4567,5000-5010,7118"
- op: replace
  path: /metadata/annotations/config.linkerd.io~1skip-outbound-ports
  value: "25,7700"

