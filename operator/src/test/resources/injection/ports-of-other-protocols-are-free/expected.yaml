- op: replace
  path: /spec/containers/0/ports/0/containerPort
  value: 7117
- op: add
  path: /spec/containers/0/ports/0/protocol
  value: UDP
- op: add
  path: /spec/containers/0/ports/1
  value:
    containerPort: 7118
    protocol: SCTP
- op: replace
  path: /spec/initContainers/0/env/7/value
  value: $(GM_POD_IP):7117

