# Three nodes that keep the groups of this namespace. Most fields have defaults: kubectl explain gmc.spec
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: demo
spec:
  replicas: 3
  # lets five nodes fit on a local cluster with two CPUs; remove it for production, where the default is 300m
  resources:
    requests: {cpu: 100m}
  # keeps applications from preempting the GM nodes; the operator's installation creates this class
  scheduling: {priorityClassName: groupmembership}
  storage:
    size: 1Gi
  # how members are monitored: one that misses three heartbeats in a row is removed
  heartbeat: {intervalMillis: 5000, misses: 3}
  # to serve other namespaces too, see "Sharing a cluster" in docs/kubernetes-cluster.md
  allowedNamespaces: {from: Same}
