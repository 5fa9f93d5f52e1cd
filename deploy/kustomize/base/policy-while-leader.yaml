# Refuses a new pod that asks to run only while it leads, but has no launcher: every replica would run the command.
# The API server checks this after all webhooks, and needs no operator for it. The policy looks only at the pod, so it
# is the same for every installation, and it stays after an uninstall.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: groupmembership-while-leader
  annotations:
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - operations: [CREATE]
        apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        scope: "*"
  matchConditions:
    # A static pod runs even if its mirror is refused, and nobody would see it then.
    - name: annotated
      expression: >-
        has(object.metadata.annotations) && 'groupmembership.io/run' in object.metadata.annotations
        && !('kubernetes.io/config.mirror' in object.metadata.annotations)
  variables:
    # Another webhook may have put its own program in front, and moved the launcher into args.
    - name: launched
      expression: >-
        object.spec.containers.filter(c,
        (has(c.command) && '/.groupmembership/gm-launcher' in c.command)
        || (has(c.args) && '/.groupmembership/gm-launcher' in c.args)).map(c, c.name)
    - name: members
      expression: >-
        'groupmembership.io/containers' in object.metadata.annotations
        ? object.metadata.annotations['groupmembership.io/containers'].split(',').map(name, name.trim()) : []
    - name: reason
      expression: >-
        request.namespace == 'kube-system'
        ? 'pods in kube-system get one only with the label, and with allowKubeSystem in the chart. Use another namespace'
        : !has(object.metadata.labels) || !('groupmembership.io/group' in object.metadata.labels)
        ? 'it lacks the label groupmembership.io/group. Add the label to the pod template'
        : 'the operator of groupmembership.io is not installed, or does not manage namespace ' + request.namespace
        + '. Install it for this namespace'
  validations:
    - expression: size(variables.launched) > 0 && variables.members.all(name, name in variables.launched)
      reason: Forbidden
      messageExpression: >-
        'the pod has the annotation groupmembership.io/run, but no launcher, so every replica would run its command: '
        + variables.reason + ', or remove the annotation'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: groupmembership-while-leader
  annotations:
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: groupmembership-while-leader
  validationActions: [Deny]
