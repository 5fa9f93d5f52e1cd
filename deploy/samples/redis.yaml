# A Redis primary with a replica. docs/redis.md explains the script, the image, and the one command of the first start.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis-script
data:
  pair.sh: |
    set -e
    redis() { redis-cli -e -p "$REDIS_PORT" "$@"; }
    remote() { address=$1; shift; timeout 1 redis-cli -e -h "${address%:*}" -p "${address##*:}" "$@"; }
    replication() { redis info replication | grep -E "$@"; }
    agent() { path=$1; shift; curl -fsS -m 2 "$GM_AGENT/v1/$path" "$@"; }
    publish() { agent "groups/$GM_GROUP/if-leader/$GM_FENCING_TOKEN/kv/redis-term" -X PUT --data-binary "$1"; }
    member() { printf %s "$view" | jq -r --arg id "$1" ".members[] | select(.memberId == \$id) | $2"; }
    has_all_writes() { [ $((term % 2)) = 1 ] || [ "$(redis get primary)" = "$GM_MEMBER_ID" ]; }

    case $1 in
      standby)
        view=$(agent view)
        leader=$(printf %s "$view" | jq -r '.leader // empty | select(. != env.GM_MEMBER_ID)')
        primary=$(member "$leader" 'select(.ready) | .address')
        if [ -n "$primary" ]; then redis replicaof "${primary%:*}" "${primary##*:}"; fi
        term=$(redis get term)
        term=${term:-1}
        keyless=$(redis get keyless)
        if latest=$(agent kv/redis-term); then
          if [ "$latest" = "promote:$GM_MEMBER_ID" ]; then exit; fi
          [ "$term" -ge "$latest" ]
          has_all_writes || replication -q 'master_link_status:up|master_link_down_since_seconds:[0-9]'
        elif [ -z "$keyless" ]; then
          [ "$(agent kv/redis-term -w '%{http_code}')" = 401 ]
          remote "$primary" set keyless yes
          exit 1
        else
          has_all_writes || { [ -n "$leader" ] && replication -q master_link_status:up; } || exit 1
        fi
        if [ -n "$keyless" ]; then
          # The key may be behind, so no server that has got the lead since this term may have a later one.
          history=$(agent "groups/$GM_GROUP/leaders?brief=true")
          later=$(printf %s "$history" | jq -er --argjson token $((term / 2)) \
            '.terms | select(any(.token == $token)) | map(select(.token > $token).memberId) | unique | join(" ")')
          for id in $later; do
            theirs=$(remote "$(member "$id" .address)" get term)
            [ "$theirs" -le "$term" ]
          done
        fi ;;
      promote)
        term=$((GM_FENCING_TOKEN * 2))
        keyless=$(redis get keyless)
        redis config set min-replicas-to-write 0
        redis replicaof no one
        redis mset term "$term" primary "$GM_MEMBER_ID"
        redis del keyless
        publish "$term" || [ -n "$keyless" ]
        exec sleep infinity ;;
      check)
        replication -q role:master ;;
      demote)
        if replication -q role:master; then
          term=$(redis get term)
          replicas=$(replication -c state=online || true)
          # Close the term with the last write, refuse all further ones, and let the replicas catch up.
          printf '%s\n' multi "set term $((${term:-1} | 1))" 'config set min-replicas-to-write 99' exec \
            "wait $replicas 500" 'replicaof 127.0.0.1 1' 'client kill type normal' | redis > /dev/null
          term=$(redis get term)
          publish "$term" || true
        fi
        redis replicaof 127.0.0.1 1 || ! redis ping ;;
    esac
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis
---
# The script keeps the last primary's term in a key.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-keys
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: groupmembership-key-writer}
subjects:
  - {kind: ServiceAccount, name: redis}
---
# The primary. The Group below fills this Service.
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  ports:
    - {name: redis, port: 6379}
---
apiVersion: groupmembership.io/v1alpha1
kind: Group
metadata:
  name: redis
spec:
  leaderService: redis
---
# The replicas that have the primary's data.
apiVersion: v1
kind: Service
metadata:
  name: redis-replicas
spec:
  selector: {groupmembership.io/standby: redis}
  ports:
    - {name: redis, port: 6379}
---
# A name for each pod, even while it is not fit.
apiVersion: v1
kind: Service
metadata:
  name: redis-pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redis}
---
# An unfit replica is not ready, so a drain of the primary's machine waits for it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: redis}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  serviceName: redis-pods
  replicas: 2
  # With OrderedReady, an unfit first pod would keep the pod that has the data from starting.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: redis}
  template:
    metadata:
      labels: {app: redis, groupmembership.io/group: redis}
      annotations:
        groupmembership.io/run: while-leader
        groupmembership.io/port: "6379"
        groupmembership.io/pass-through: "true"
        groupmembership.io/standby-check: '["sh", "/script/pair.sh", "standby"]'
        groupmembership.io/check: '["sh", "/script/pair.sh", "check"]'
        groupmembership.io/stop-command: '["sh", "/script/pair.sh", "demote"]'
    spec:
      serviceAccountName: redis
      # Otherwise the Service redis would set REDIS_PORT in every container.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        fsGroup: 65534
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: redis}
      initContainers:
        # As a native sidecar, Redis runs until the script has demoted it. It has no password: add one, or a NetworkPolicy.
        - name: redis
          restartPolicy: Always
          image: shop/redis:7
          command: [redis-server, --dir, /data, --appendonly, "yes", --appendfsync, always, --protected-mode, "no"]
          args: [--replicaof, 127.0.0.1, "1"]
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
      containers:
        - name: role
          image: shop/redis:7
          command: [sh, /script/pair.sh, promote]
          env:
            - {name: REDIS_PORT, value: "6379"}
          resources:
            requests: {cpu: 50m, memory: 16Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: script, mountPath: /script}
      volumes:
        - {name: script, configMap: {name: redis-script}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
