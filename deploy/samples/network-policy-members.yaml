# What sidecars need in a namespace that denies all other traffic by default. Don't apply it elsewhere: it selects whole
# pods, and would deny all other traffic to and from the application. See docs/install-operator.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: group-members
spec:
  podSelector:
    matchExpressions:
      - {key: groupmembership.io/group, operator: Exists}
  policyTypes: [Ingress, Egress]
  ingress:
    # heartbeats
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {app.kubernetes.io/name: groupmembership-node}
      ports:
        - {port: 7118, protocol: UDP}
        - {port: 7118, protocol: TCP}
    # the operator asks why a join is refused
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {app.kubernetes.io/name: groupmembership-operator}
      ports:
        - {port: 7118, protocol: TCP}
  egress:
    # joining and watching, answers to heartbeats
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {app.kubernetes.io/name: groupmembership-node}
      ports:
        - {port: 7700, protocol: TCP}
        - {port: 7730, protocol: UDP}
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        # OpenShift's DNS pods
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
