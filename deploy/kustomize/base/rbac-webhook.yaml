# The rights of the webhook: it reads clusters, groups, pods, Services, LimitRanges and namespaces, and writes only Leases in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-webhook
rules:
  - apiGroups: [groupmembership.io]
    resources: [groupmembershipclusters, groups]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # The address of the nodes, for pods on the host's network.
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  # The sidecar's resources must fit them.
  - apiGroups: [""]
    resources: [limitranges]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-webhook
subjects:
  - {kind: ServiceAccount, name: groupmembership-webhook, namespace: groupmembership-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-webhook-cluster
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-webhook-cluster
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-webhook-cluster
subjects:
  - {kind: ServiceAccount, name: groupmembership-webhook, namespace: groupmembership-system}
---
# Its replicas agree on the cluster of a group whose first pods are being created.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: groupmembership-webhook
  namespace: groupmembership-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: groupmembership-webhook
subjects:
  - {kind: ServiceAccount, name: groupmembership-webhook, namespace: groupmembership-system}
---
# The controller's rights to create and renew the webhook's certificate: two Secrets in its namespace, and the webhook's
# configuration.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: groupmembership-webhook-certificate
  namespace: groupmembership-system
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [groupmembership-webhook-ca, groupmembership-webhook-tls]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: groupmembership-webhook-certificate
  namespace: groupmembership-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: groupmembership-webhook-certificate
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: groupmembership-webhook-certificate
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [groupmembership]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: groupmembership-webhook-certificate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: groupmembership-webhook-certificate
subjects:
  - {kind: ServiceAccount, name: groupmembership-operator, namespace: groupmembership-system}
