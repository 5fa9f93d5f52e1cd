# Narrows those rights of the controller that RBAC can't: it writes only the bindings of the nodes' roles, and only
# the metadata of pods. The account's namespace is left open, so that this holds for every installation.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: groupmembership-operator
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - operations: [CREATE, UPDATE, DELETE]
        apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [clusterrolebindings, rolebindings]
        scope: "*"
      - operations: [UPDATE]
        apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        scope: "*"
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:groupmembership-operator$')
  variables:
    - name: target
      expression: "dyn(oldObject == null ? object : oldObject)"
  validations:
    - expression: >-
        request.resource.resource != 'clusterrolebindings' ||
        variables.target.roleRef.name in ['groupmembership-node-reviews', 'groupmembership-node'] &&
        variables.target.metadata.name.startsWith(variables.target.roleRef.name + ':')
      reason: Forbidden
      message: the operator may write only the ClusterRoleBindings of its nodes
    - expression: >-
        request.resource.resource != 'rolebindings' ||
        variables.target.roleRef.kind == 'ClusterRole' && variables.target.roleRef.name == 'groupmembership-node-pods'
      reason: Forbidden
      message: the operator may write only RoleBindings of groupmembership-node-pods
    - expression: request.resource.resource != 'pods' || dyn(object).spec == variables.target.spec
      reason: Forbidden
      message: the operator may not change the spec of a pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: groupmembership-operator
spec:
  policyName: groupmembership-operator
  validationActions: [Deny]
