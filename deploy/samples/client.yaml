# A pod that is not a member, and reads groups at the nodes of the cluster demo. The Java libraries and gm understand
# these variables. Replace default with the cluster's namespace in both places. The operator keeps the ConfigMap with
# the CAs in that namespace, and in those with members.
apiVersion: v1
kind: ServiceAccount
metadata: {name: dashboard}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: dashboard-discovery}
# for keys, bind groupmembership-key-reader or groupmembership-key-writer too
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: groupmembership-discovery}
subjects: [{kind: ServiceAccount, name: dashboard}]
---
apiVersion: v1
kind: Pod
metadata: {name: dashboard}
spec:
  serviceAccountName: dashboard
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: app
      # replace this with your application
      image: busybox:1
      args: [sleep, infinity]
      env:
        - {name: GM_SERVER, value: "https://demo.default.svc:7700"}
        - {name: GM_CA, value: /var/run/secrets/groupmembership.io/ca.crt}
        - {name: GM_TOKEN_FILE, value: /var/run/secrets/groupmembership.io/token}
        - {name: GM_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: groupmembership, mountPath: /var/run/secrets/groupmembership.io, readOnly: true}
  volumes:
    # the kubelet renews both files while the pod runs
    - name: groupmembership
      projected:
        sources:
          - configMap: {name: groupmembership-ca.default.demo}
          - serviceAccountToken: {audience: groupmembership.io, expirationSeconds: 3600, path: token}
