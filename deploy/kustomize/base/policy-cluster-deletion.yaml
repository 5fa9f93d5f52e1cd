# Warns if a deleted cluster has members, because their pods keep running and show no error. It never refuses.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: groupmembership-cluster-deletion
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - operations: [DELETE]
        apiGroups: [groupmembership.io]
        apiVersions: ["*"]
        resources: [groupmembershipclusters]
        scope: "*"
  validations:
    - expression: "!has(oldObject.status) || !has(oldObject.status.members) || oldObject.status.members == 0"
      messageExpression: >-
        'cluster ' + oldObject.metadata.namespace + '/' + oldObject.metadata.name + ' still has '
        + (oldObject.status.members == 1 ? '1 member' : string(oldObject.status.members) + ' members')
        + '. Without it, no member leads or owns shards, and while-leader commands stop. Its volumes stay: to undo'
        + ' the deletion, apply the cluster again'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: groupmembership-cluster-deletion
spec:
  policyName: groupmembership-cluster-deletion
  validationActions: [Warn]
