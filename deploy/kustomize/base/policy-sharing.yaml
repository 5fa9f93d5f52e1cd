# A cluster chooses the image of the sidecar in the pods that it serves. So only those who may share clusters can make
# one serve other namespaces, unless its selector requires the label by which a namespace agrees.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: groupmembership-sharing
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - operations: [CREATE, UPDATE]
        apiGroups: [groupmembership.io]
        apiVersions: ["*"]
        resources: [groupmembershipclusters]
        scope: "*"
  variables:
    - name: spec
      expression: dyn(object).?spec.orValue({})
    - name: label
      expression: "'trust.groupmembership.io/' + request.namespace"
    - name: servesOthersUnasked
      expression: >-
        variables.spec.?allowedNamespaces.?from.orValue('Same') != 'Same' &&
        variables.spec.allowedNamespaces.?selector.?matchLabels[?variables.label].orValue('') != 'true'
    # so that scaling, annotations and finalizers need no more rights
    - name: sameExceptForReplicas
      expression: >-
        oldObject != null && has(oldObject.spec) &&
        dyn(oldObject.spec).all(field, field in variables.spec) &&
        variables.spec.all(field, field == 'replicas' ||
        field in dyn(oldObject.spec) && variables.spec[field] == dyn(oldObject.spec)[field])
  validations:
    - expression: >-
        !variables.servesOthersUnasked || variables.sameExceptForReplicas ||
        authorizer.group('groupmembership.io').resource('groupmembershipclusters').check('share').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.allowedNamespaces: to create or change a cluster that serves other namespaces, you need a
        ClusterRoleBinding to groupmembership-share. Or serve only namespaces that agree by a label:
        {from: Selector, selector: {matchLabels: {' + variables.label + ': "true"}}}'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: groupmembership-sharing
spec:
  policyName: groupmembership-sharing
  validationActions: [Deny]
