# A cluster for many teams, for the namespace platform. It limits what each can take, and serves those that agree:
#   kubectl label namespace shop trust.groupmembership.io/platform=true
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: shared
spec:
  replicas: 3
  # keeps applications from preempting the GM nodes; the operator's installation creates this class
  scheduling: {priorityClassName: groupmembership}
  allowedNamespaces:
    from: Selector
    selector:
      matchLabels: {trust.groupmembership.io/platform: "true"}
  namespaceLimits:
    # twenty namespaces can use all of this at once
    defaults: {keyBytes: 4Mi, groups: 100, members: 1000, shards: 16384, heartbeats: 200}
    namespaces:
      - name: shop
        limits: {keyBytes: 32Mi, members: 5000}
