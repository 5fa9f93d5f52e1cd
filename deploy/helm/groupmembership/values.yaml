# With these defaults, the chart renders to deploy/kustomize/loaded-images; a test compares them.

image:
  # The registry, as HOST or HOST/PATH, that is put in front of groupmembership/{operator,node,sidecar}. If it is empty,
  # the images have the names that they have in the release's tar files.
  registry: ""
  # Whether the images in that registry are named groupmembership-{operator,node,sidecar} instead. gm push uses these
  # names if the registry allows only two path segments.
  flatNames: false
  # The tag of all three images. It defaults to the chart's appVersion.
  tag: ""
  # Complete image references, which override registry and tag. Use them to rename an image, or to pin it by digest, as
  # in registry.example.com/gm-node:VERSION@sha256:... Keep the version as the tag: without it, the probes of the GM
  # nodes don't use the health port, and queue behind client requests.
  operator: ""
  node: ""
  sidecar: ""
  # The pull policy of the operator and the webhook. It defaults to IfNotPresent. Without a registry or a complete
  # reference, it defaults to Never, because the name groupmembership on Docker Hub does not belong to this project.
  pullPolicy: ""
  # The pull Secrets for all three images, as in [{name: pull}]. They must exist in the operator's namespace, and in each
  # namespace that has GM nodes or members.
  pullSecrets: []

# The namespaces that the operator manages. It has no rights in any others, and pods there get no sidecar.
# If the list is empty, it manages all namespaces.
watchNamespaces: []
# The managed namespaces that may have clusters. The others can only have members, and the operator can't read their
# Secrets. If the list is empty, every managed namespace may have clusters.
clusterNamespaces: []
# Whether labelled pods in kube-system get a sidecar. They can't start while the webhook is down, so don't label what the
# webhook or the GM nodes need: DNS, the network plugin, or the provisioner of their volumes.
allowKubeSystem: false

# Labels and annotations for all objects of this chart and their pods. They don't override those that the chart sets.
commonLabels: {}
commonAnnotations: {}

rbac:
  # Set this to false to omit all roles and bindings. Before the installation and each upgrade, you must then create
  # those that helm template prints when it is true.
  create: true

priorityClass:
  # Creates the PriorityClass groupmembership, which keeps applications from preempting the operator and the webhook.
  # Both use it, unless their priorityClassName names another.
  create: true
  # Adds the PriorityClass groupmembership-preempting, and makes both use that. Its pods may evict those with a lower
  # priority, including GM nodes that have no class, so follow the steps in docs/install-operator.md.
  preempting: false

operator:
  replicas: 2
  # More environment variables, as in a container: [{name: GM_CERTIFICATE_LIFE, value: 30d}].
  env: []
  resources:
    requests: {cpu: 50m, memory: 192Mi}
    limits: {memory: 384Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

webhook:
  replicas: 2
  env: []
  # The port on which the webhook listens. A firewall between the API server and your machines may allow only a few
  # ports, such as 10250.
  port: 8443
  # Set this to true if the API server can't reach the addresses of pods. The namespace then needs the Pod Security
  # level privileged.
  hostNetwork: false
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 256Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# NetworkPolicies for the operator and the webhook. deploy/samples has examples for GM nodes and members.
networkPolicies:
  enabled: false
  # The ports of the API server: that of the Service kubernetes, and the one on which the API server itself listens.
  apiServerPorts: [443, 6443]

# Requires the Prometheus operator (monitoring.coreos.com/v1); the dashboard requires Grafana's sidecar instead. See
# docs/monitoring.md.
monitoring:
  # Labels of all these objects. The Prometheus of kube-prometheus-stack selects those with {release: ITS RELEASE}.
  labels: {}
  podMonitors:
    enabled: false
    # The clusters whose GM nodes are scraped, in addition to the operator, as in {namespace: shop, name: demo}. Add
    # "transport: plain" if the cluster uses it, and a secretName if you bring your own certificates.
    clusters: []
  alerts:
    enabled: false
  dashboard:
    enabled: false
