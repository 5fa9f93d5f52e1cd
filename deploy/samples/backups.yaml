# A backup of the cluster demo every night, on a volume that keeps the last 14. Apply it in the cluster's namespace, and
# write that namespace instead of "default" in the name of the ConfigMap below. docs/backup.md says how to restore one.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-backup
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo-backup
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: groupmembership-backup}
subjects:
  - {kind: ServiceAccount, name: demo-backup}
---
# Choose a storage class that does not fail together with the volumes of the nodes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 2Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: demo-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 1800
      template:
        metadata:
          labels: {app.kubernetes.io/name: groupmembership-backup}
          annotations: {instrumentation.opentelemetry.io/inject-java: "false"}
        spec:
          nodeSelector: {kubernetes.io/os: linux}
          serviceAccountName: demo-backup
          restartPolicy: Never
          enableServiceLinks: false
          # on OpenShift, remove fsGroup
          securityContext:
            runAsNonRoot: true
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: gm
              # if your images are in a registry, use the name that gm push printed, remove imagePullPolicy,
              # and give the pod your imagePullSecrets
              image: groupmembership/cli:0.7.0
              imagePullPolicy: Never
              args: [backup, /backups, --keep, "14", --server, "https://demo:7700"]
              env:
                - {name: GM_CA, value: /credentials/ca.crt}
                - {name: GM_TOKEN_FILE, value: /credentials/token}
              resources:
                requests: {cpu: 50m, memory: 96Mi}
                limits: {memory: 192Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: credentials, mountPath: /credentials, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: demo-backups}
            - name: credentials
              projected:
                sources:
                  - configMap: {name: groupmembership-ca.default.demo}
                  - serviceAccountToken: {audience: groupmembership.io, path: token}
