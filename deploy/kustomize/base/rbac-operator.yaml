# The rights of the controller; docs/reference/permissions.md gives the reason for each, and policy-operator.yaml narrows some.
# This role is for every namespace that has members or clusters.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-operator
rules:
  - apiGroups: [groupmembership.io]
    resources: [groups]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [groupmembership.io]
    resources: [groups/status]
    verbs: [patch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update, patch, delete]
  # Only OpenShift requires this, for slices that contain addresses of pods.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices/restricted]
    verbs: [create]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch]
  # To name the policy that keeps a pod and the nodes apart.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  # patch is for the labels of leaders and fit standbys, and for the annotations of trials.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, patch]
  # To end the back-off of a ReplicaSet that the webhook has refused. Everything else works without these two.
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [replicasets/status]
    verbs: [patch]
  # The CAs of clusters, in each namespace that has members.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, create, update, delete]
  # The bindings that let nodes read the pods of members.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-operator
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
---
# What it needs in addition in the namespaces that host clusters.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-operator-hosting
rules:
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters/status]
    verbs: [patch]
  # The objects of a cluster block its deletion (blockOwnerDeletion). The admission plugin
  # OwnerReferencesPermissionEnforcement allows that only with this right.
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters/finalizers]
    verbs: [update]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, create, patch, delete]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get]
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, create, patch]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, patch, delete]
  # To report in a cluster's status why a node does not start.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  # The Secrets of clusters: identity, heartbeat secrets and certificates.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-operator-hosting
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-operator-hosting
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
---
# Rights to objects without a namespace. The controller needs them even if it manages only some namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-operator-cluster
rules:
  - apiGroups: [""]
    resources: [namespaces, nodes]
    verbs: [get, list, watch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [groupmembership-node-reviews, groupmembership-node-pods]
    verbs: [bind]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-operator-cluster
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-operator-cluster
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
---
# The lease with which the replicas elect their leader, and those that record the choice of a group's cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: groupmembership-operator
  namespace: groupmembership-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: groupmembership-operator
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
