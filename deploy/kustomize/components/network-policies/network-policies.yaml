# Allows requests for health and metrics from anywhere, and requests to the nodes of all clusters: groups (7700) and
# Raft configuration (7740). The operator also asks sidecars why their joins are refused (7118).
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: groupmembership-operator}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {port: 8080, protocol: TCP}
  egress:
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {app.kubernetes.io/name: groupmembership-node}
      ports:
        - {port: 7700, protocol: TCP}
        - {port: 7740, protocol: TCP}
    - to:
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - {key: groupmembership.io/group, operator: Exists}
      ports:
        - {port: 7118, protocol: TCP}
---
# Allows requests from anywhere, because no selector can name the API server. The webhook itself only calls the API
# server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: groupmembership-webhook}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {port: 8443, protocol: TCP}
        - {port: 8080, protocol: TCP}
---
# Allows requests to the API server: at the port of its Service (443) and at its own (usually 6443), because network
# plugins differ in which of the two they check.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: groupmembership-api-server
  namespace: groupmembership-system
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [groupmembership-operator, groupmembership-webhook]}
  policyTypes: [Egress]
  egress:
    - ports:
        - {port: 443, protocol: TCP}
        - {port: 6443, protocol: TCP}
---
# Allows DNS, for the names of nodes and, in some distributions, of the API server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: groupmembership-dns
  namespace: groupmembership-system
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [groupmembership-operator, groupmembership-webhook]}
  policyTypes: [Egress]
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        # OpenShift's DNS pods
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
