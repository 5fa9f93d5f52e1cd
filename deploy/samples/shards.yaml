# Three pods divide 64 shards. Each prints its share when that changes:
#   kubectl logs -l app=crawler -c app --prefix --tail 1
apiVersion: groupmembership.io/v1alpha1
kind: Group
metadata:
  name: crawlers
spec:
  shards: {count: 64}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: crawler
spec:
  replicas: 3
  # each new pod inherits the shards of one old pod
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector:
    matchLabels: {app: crawler}
  template:
    metadata:
      labels: {app: crawler, groupmembership.io/group: crawlers}
      # a pod gets shards only while it is ready
      annotations: {groupmembership.io/lead: ready}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: app
          # replace this with your application. This one has no work to stop, so it is done at once: see docs/shards.md
          image: busybox:1
          command:
            - sh
            - -c
            - |
              trap exit TERM
              url="http://127.0.0.1:7117/v1/shards?reader=$(cat /proc/sys/kernel/random/uuid)"
              while :; do
                answer=$(wget -qO- --post-data= "$url&after=$version&done=$version") || sleep 1
                version=$(echo "$answer" | cut -d '"' -f 4)
                now=$(echo "$answer" | grep -o '"shard":[0-9]*' | cut -d : -f 2 | xargs)
                [ "$now" = "$before" ] || echo "my shards: $now"
                before=$now
              done
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
