# Like the class groupmembership, but its pods may preempt others. Both have the same value, so neither evicts the other.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: groupmembership-preempting
  annotations:
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
description: For the operator, the webhook and the GM nodes of groupmembership.io, if they should get room first.
value: 1000000000
preemptionPolicy: PreemptLowerPriority
