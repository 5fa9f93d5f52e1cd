# A cluster and an application that follow docs/production.md. Apply it together with backups.yaml.
apiVersion: groupmembership.io/v1alpha1
kind: GroupMembershipCluster
metadata:
  name: demo
spec:
  replicas: 3
  # raise this above 5,000 pods; the memory keeps its defaults
  resources:
    requests: {cpu: 300m}
  scheduling:
    priorityClassName: groupmembership
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
            # how Karpenter, EKS, GKE and AKS label spot machines
            - matchExpressions:
                - {key: karpenter.sh/capacity-type, operator: NotIn, values: [spot]}
                - {key: eks.amazonaws.com/capacityType, operator: NotIn, values: [SPOT]}
                - {key: cloud.google.com/gke-spot, operator: NotIn, values: ["true"]}
                - {key: kubernetes.azure.com/scalesetpriority, operator: NotIn, values: [spot]}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 3
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders, groupmembership.io/group: orders}
      annotations:
        groupmembership.io/cluster: demo
        groupmembership.io/priority: "1"
    spec:
      terminationGracePeriodSeconds: 5
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: orders}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: app
          # replace this with your application
          image: busybox:1
          command: [httpd, -f, -p, "8080"]
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: orders}
