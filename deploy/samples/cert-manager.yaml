# A cluster whose certificates come from cert-manager. Replace "default" in dnsNames with the cluster's namespace.
# If you have an issuer that fills ca.crt, such as your company's CA or Vault, name it in both issuerRef fields,
# and leave out the first three objects.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: self-signed}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: demo-authority}
spec:
  secretName: demo-authority
  commonName: demo-authority
  isCA: true
  duration: 87600h
  # with a new key, nodes and members would stop trusting each other until all certificates are renewed
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: demo-authority}
spec:
  ca: {secretName: demo-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: demo-nodes}
spec:
  secretName: demo-nodes
  commonName: demo
  subject:
    organizations: ["groupmembership.io:nodes"]
  dnsNames: ["*.demo-nodes.default.svc", demo.default.svc]
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef: {name: demo-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: demo-operator}
spec:
  secretName: demo-operator
  commonName: operator
  subject:
    organizations: ["groupmembership.io:admins"]
  usages: [digital signature, key encipherment, client auth]
  issuerRef: {name: demo-authority}
---
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: demo
spec:
  replicas: 3
  security: {nodeSecretName: demo-nodes, operatorSecretName: demo-operator}
