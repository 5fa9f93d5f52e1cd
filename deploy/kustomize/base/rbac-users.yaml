# Read everything that nodes answer, except keys and metrics, in all namespaces. Bind it with a ClusterRoleBinding: the
# other roles allow no request outside a namespace, such as those of the status page.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: groupmembership-reader}
rules:
  - apiGroups: [groupmembership.io]
    resources: [groups, groupmembershipclusters, limits, members, namespaces, nodes, policies, raft, removals]
    verbs: [get, list, watch]
---
# For the service accounts of applications; bind these three with a RoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: groupmembership-discovery}
rules:
  - apiGroups: [groupmembership.io]
    resources: [groups]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: groupmembership-key-reader}
rules:
  - apiGroups: [groupmembership.io]
    resources: [keys]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: groupmembership-key-writer}
rules:
  - apiGroups: [groupmembership.io]
    resources: [keys]
    verbs: [get, list, update, delete]
---
# Create and change clusters that serve other namespaces, in addition to the right to write them. It counts only in a
# ClusterRoleBinding; policy-sharing.yaml asks for it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: groupmembership-share}
rules:
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters]
    verbs: [share]
---
# See what each namespace uses, set its limits, and delete its data. Bind it in the namespace of the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-namespaces
  labels:
    # the admin of the cluster's namespace can do the same with the operator's certificate
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [groupmembership.io]
    resources: [limits]
    verbs: [get, update]
  - apiGroups: [groupmembership.io]
    resources: [namespaces]
    verbs: [list, delete]
---
# Download backups, which have all keys and values. Bind it in the namespace of the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-backup
  labels:
    # an admin can read the operator's certificate anyway, and can bind only rights that the admin has
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [groupmembership.io]
    resources: [backups]
    verbs: [get]
---
# The others extend the roles view, edit and admin of Kubernetes to the custom resources and to requests to the nodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [groupmembership.io]
    resources: [groups, groupmembershipclusters]
    verbs: [get, list, watch]
  - apiGroups: [groupmembership.io]
    resources: [policies]
    verbs: [get]
  - apiGroups: [groupmembership.io]
    resources: [removals]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [groupmembership.io]
    resources: [groups]
    verbs: [create, update, patch, delete]
  # join and leave for others, such as processes outside Kubernetes
  - apiGroups: [groupmembership.io]
    resources: [members]
    verbs: [create, update, delete]
  - apiGroups: [groupmembership.io]
    resources: [policies]
    verbs: [update]
  - apiGroups: [groupmembership.io]
    resources: [keys]
    verbs: [get, list, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-admin
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters]
    verbs: [create, update, patch, delete]
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters/scale]
    verbs: [get, update, patch]
  # evict
  - apiGroups: [groupmembership.io]
    resources: [evidence]
    verbs: [create]
