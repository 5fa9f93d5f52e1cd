apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: main
  namespace: platform
spec:
  allowedNamespaces: {from: All}
status:
  conditions:
    - {type: Ready, status: "True", reason: AllNodesReady, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: shared
  namespace: infra
spec:
  allowedNamespaces: {from: All}
status:
  conditions:
    - {type: Ready, status: "True", reason: AllNodesReady, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: private
  namespace: infra
spec: {}
status:
  conditions:
    - {type: Ready, status: "True", reason: AllNodesReady, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}
