# Keeps applications from preempting the pods that they depend on. It has the highest value that a class of a user can
# have, and preempts nobody. It stays after a rollback or an uninstall, because Kubernetes refuses the pods of a
# cluster that names a missing class.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: groupmembership
  annotations:
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
description: For the operator, the webhook and the GM nodes of groupmembership.io.
value: 1000000000
preemptionPolicy: Never
