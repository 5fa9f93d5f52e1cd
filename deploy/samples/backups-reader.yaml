# A pod with a shell and the volume of backups.yaml, to fetch a backup: see docs/backup.md. Delete it afterwards,
# because it may keep the CronJob from mounting the volume.
apiVersion: v1
kind: Pod
metadata:
  name: demo-backups
spec:
  automountServiceAccountToken: false
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: shell
      image: busybox:1
      command: [sleep, "3600"]
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: backups, mountPath: /backups, readOnly: true}
  volumes:
    - name: backups
      persistentVolumeClaim: {claimName: demo-backups}
