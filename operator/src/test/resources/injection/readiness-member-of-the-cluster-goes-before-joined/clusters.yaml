apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: main
  namespace: shop
spec:
  sidecar: {readiness: member, readyOnceJoined: true}
status:
  conditions:
    - {type: Ready, status: "True", reason: AllNodesReady, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}
