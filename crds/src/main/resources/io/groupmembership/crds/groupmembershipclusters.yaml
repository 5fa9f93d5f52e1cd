apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: groupmembershipclusters.groupmembership.io
spec:
  group: groupmembership.io
  scope: Namespaced
  names:
    kind: GroupMembershipCluster
    listKind: GroupMembershipClusterList
    plural: groupmembershipclusters
    singular: groupmembershipcluster
    shortNames: [gmc]
    categories: [groupmembership]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Desired
          type: integer
          description: How many GM nodes the spec requests
          jsonPath: .spec.replicas
        - name: Ready
          type: integer
          description: How many GM nodes are ready
          jsonPath: .status.readyReplicas
        - name: Leader
          type: string
          description: The GM node that is the Raft leader
          jsonPath: .status.leader
        - name: Groups
          type: integer
          description: How many groups have members
          jsonPath: .status.groups
        - name: Members
          type: integer
          description: How many members all groups have in total
          jsonPath: .status.members
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Term
          type: integer
          description: The Raft term
          priority: 1
          jsonPath: .status.term
        - name: Image
          type: string
          description: The image that every GM node runs
          priority: 1
          jsonPath: .status.image
        - name: Reason
          type: string
          description: Why the cluster is ready or not
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
      schema:
        openAPIV3Schema:
          type: object
          description: A cluster of 1, 3, 5 or 7 servers, called GM nodes, that manage groups and monitor their members. A Kubernetes node is called a machine here.
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40
              message: "metadata.name must have at most 40 characters, so that the names and labels of pods fit"
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: "metadata.name must be lower case letters, digits and '-', begin with a letter and end with a letter or digit, because it is also the name of a Service"
            - rule: "!self.metadata.name.endsWith('-nodes')"
              message: "metadata.name must not end in '-nodes', because the nodes of another cluster may have a Service with that name"
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterId)
                || quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.spec.storage.size))) >= 0
                || (has(oldSelf.status.storageSize)
                && quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.status.storageSize))) >= 0)
              fieldPath: .spec.storage.size
              message: storage.size can't be reduced once the cluster is formed, because volumes can't shrink. It can only go back to status.storageSize, if they have not grown
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.clusterId)
                || (has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName)
                && (!has(self.spec.storage.storageClassName)
                || self.spec.storage.storageClassName == oldSelf.spec.storage.storageClassName))
              fieldPath: .spec.storage.storageClassName
              message: storage.storageClassName can't be changed once the cluster is formed. Restore a backup into a new cluster instead
          properties:
            apiVersion:
              type: string
              description: The version of this resource's schema.
            kind:
              type: string
              description: GroupMembershipCluster.
            metadata:
              type: object
            spec:
              type: object
              description: The desired state.
              default: {}
              properties:
                replicas:
                  type: integer
                  format: int32
                  description: The number of GM nodes, 1, 3, 5 or 7. The cluster works while more than half of them do.
                  default: 3
                  x-kubernetes-validations:
                    - rule: self in [1, 3, 5, 7]
                      message: replicas must be 1, 3, 5 or 7
                image:
                  type: string
                  description: The image of the GM nodes. Defaults to that of the operator's release.
                  minLength: 1
                  maxLength: 512
                  pattern: ^\S+$
                imagePullPolicy:
                  type: string
                  description: When to pull the image of the GM nodes.
                  default: IfNotPresent
                  enum: [Always, IfNotPresent, Never]
                imagePullSecrets:
                  type: array
                  description: Secrets in this namespace for pulling the image of the GM nodes.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: The name of the Secret.
                        minLength: 1
                        maxLength: 253
                resources:
                  type: object
                  description: The resource requests and limits of a GM node's container. If you name no CPU here, the request is 300m. If you name no memory, the request is 384Mi, and the limit 2Gi. An existing StatefulSet that lacks these gets only the memory request.
                  default:
                    requests: {cpu: 300m, memory: 384Mi}
                    limits: {memory: 2Gi}
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.requests) || !has(self.limits) || self.requests.all(name, !(name in self.limits)
                        || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)
                      message: a request in resources must not be larger than its limit
                  properties:
                    requests:
                      type: object
                      description: The resources reserved for the container.
                      # with 16, Kubernetes 1.29 refuses the rule above as too costly
                      maxProperties: 15
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        minimum: 0
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    limits:
                      type: object
                      description: The most that the container may use.
                      maxProperties: 16
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        minimum: 0
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                storage:
                  type: object
                  description: The volume of a GM node. Once the cluster is formed, the class can't be changed, and the size can't fall below status.storageSize.
                  default: {size: 1Gi, whenScaled: Retain}
                  x-kubernetes-validations:
                    - rule: quantity(string(self.size)).compareTo(quantity('256Mi')) >= 0
                      fieldPath: .size
                      message: storage.size must be at least 256Mi
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      description: The size of the volume. Use at least 1Gi. Sizes down to 256Mi are accepted, but a busy GM node could run out of disk.
                      default: 1Gi
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    storageClassName:
                      type: string
                      description: The StorageClass of the volume. If absent, the default class of Kubernetes; if empty, none.
                      maxLength: 253
                    whenScaled:
                      type: string
                      description: What to do with the volume of a GM node that is removed by scaling down. Scaling up again replaces the data on a retained volume.
                      default: Retain
                      enum: [Retain, Delete]
                heartbeat:
                  type: object
                  description: How members are monitored in groups that don't specify it. A member that stops answering is removed after intervalMillis * misses.
                  default: {intervalMillis: 5000, misses: 3}
                  x-kubernetes-validations:
                    - rule: self.intervalMillis * self.misses <= 300000
                      message: "heartbeat.intervalMillis * heartbeat.misses must be at most 300000, because a dead member stays in the view that long (300 s)"
                  properties:
                    intervalMillis:
                      type: integer
                      format: int64
                      description: The time between two heartbeats in milliseconds, 100 to 60000.
                      default: 5000
                      minimum: 100
                      maximum: 60000
                    misses:
                      type: integer
                      format: int32
                      description: How many unanswered heartbeats in a row remove a member, 2 to 10.
                      default: 3
                      minimum: 2
                      maximum: 10
                allowedNamespaces:
                  type: object
                  description: The namespaces whose pods may join groups of this cluster. With access control, other namespaces can't start to store data in it.
                  default: {from: Same}
                  x-kubernetes-validations:
                    - rule: self.from != 'Selector' || has(self.selector)
                      message: "allowedNamespaces.selector is required if from is Selector"
                    - rule: self.from == 'Selector' || !has(self.selector)
                      message: "allowedNamespaces.selector is only allowed if from is Selector"
                  properties:
                    from:
                      type: string
                      description: "Same: this namespace. All: every namespace. Selector: those that the selector matches."
                      default: Same
                      enum: [Same, All, Selector]
                    selector:
                      type: object
                      description: The labels that a namespace must have. An empty selector matches every namespace.
                      x-kubernetes-map-type: atomic
                      properties:
                        matchLabels:
                          type: object
                          description: Labels that the namespace must have, with these values.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            maxLength: 63
                        matchExpressions:
                          type: array
                          description: Requirements, all of which must hold.
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                          items:
                            type: object
                            required: [key, operator]
                            x-kubernetes-validations:
                              - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && self.values.size() > 0 : !has(self.values) || self.values.size() == 0"
                                message: "values is required for In and NotIn, and not allowed for other operators"
                            properties:
                              key:
                                type: string
                                description: The label's key.
                                minLength: 1
                                maxLength: 317
                              operator:
                                type: string
                                description: How the label's value relates to the values.
                                enum: [In, NotIn, Exists, DoesNotExist]
                              values:
                                type: array
                                description: The values, for In and NotIn.
                                maxItems: 64
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  maxLength: 63
                sidecar:
                  type: object
                  description: The sidecar that is injected into the pods of members.
                  default: {}
                  properties:
                    image:
                      type: string
                      description: The image of the sidecar. Defaults to that of the operator's release.
                      minLength: 1
                      maxLength: 512
                      pattern: ^\S+$
                    imagePullPolicy:
                      type: string
                      description: When to pull the image of the sidecar.
                      default: IfNotPresent
                      enum: [Always, IfNotPresent, Never]
                    imagePullSecrets:
                      type: array
                      description: Secrets to pull the image of the sidecar with. Each namespace that has members needs them.
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
                        properties:
                          name:
                            type: string
                            description: The name of the Secret.
                            minLength: 1
                            maxLength: 253
                    resources:
                      type: object
                      description: The resource requests and limits of the sidecar. If you set this, it replaces all the defaults.
                      default:
                        requests: {cpu: 10m, memory: 48Mi}
                        limits: {memory: 96Mi}
                        # only here, because a default of the field itself would also reach existing clusters, and their quotas
                        cpuLimitIfRequired: 500m
                      x-kubernetes-validations:
                        - rule: >-
                            !has(self.requests) || !has(self.limits) || self.requests.all(name, !(name in self.limits)
                            || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)
                          message: a request in sidecar.resources must not be larger than its limit
                      properties:
                        cpuLimitIfRequired:
                          x-kubernetes-int-or-string: true
                          description: The sidecar's CPU limit in a pod whose containers all have one, unless `limits` sets one or the pod's
                            class is Guaranteed. It is at least 100m.
                          minimum: 0
                          maxLength: 16
                          pattern: ^[0-9]+(m|\.[0-9]+)?$
                        requests:
                          type: object
                          description: The resources reserved for the sidecar.
                          # with 16, Kubernetes 1.29 refuses the rule above as too costly
                          maxProperties: 15
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            minimum: 0
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                        limits:
                          type: object
                          description: The most that the sidecar may use.
                          maxProperties: 16
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            minimum: 0
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    startup:
                      type: string
                      description: "What the application's containers wait for. They always wait until the sidecar runs. The value member has the same effect as agent, because a pod becomes a member once its application runs."
                      default: member
                      enum: [member, agent]
                    readiness:
                      type: string
                      description: "What a pod's readiness requires in addition to its own probes. none: nothing, except that the pod has joined once if its Group names a Service, or with readyOnceJoined. member: that the pod is a member. A pod's annotation groupmembership.io/readiness overrides this."
                      default: none
                      enum: [none, member]
                    # not a value of readiness, because the operator of 0.6.0 could not read such a cluster
                    readyOnceJoined:
                      type: boolean
                      description: Whether all pods are ready only from their first join on, even if their Group names no Service. A pod's annotation groupmembership.io/readiness overrides this, and so does the value member in readiness.
                scheduling:
                  type: object
                  description: Where the GM nodes run.
                  properties:
                    nodeSelector:
                      type: object
                      description: Labels that a machine must have.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 63
                    affinity:
                      type: object
                      description: Rules for the machines of the GM nodes, as in the affinity of a pod.
                      properties:
                        nodeAffinity:
                          type: object
                          description: Which machines the GM nodes run on.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: object
                              description: What a machine must have.
                              required: [nodeSelectorTerms]
                              x-kubernetes-map-type: atomic
                              properties:
                                nodeSelectorTerms:
                                  type: array
                                  description: Alternatives, one of which must match.
                                  minItems: 1
                                  maxItems: 8
                                  x-kubernetes-list-type: atomic
                                  items:
                                    type: object
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: Requirements for the machine's labels, all of which must hold.
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: object
                                          required: [key, operator]
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['Exists', 'DoesNotExist'] ? !has(self.values) || self.values.size() == 0 : has(self.values) && (self.operator in ['Gt', 'Lt'] ? self.values.size() == 1 : self.values.size() > 0)"
                                              message: "values is required for In and NotIn, has one number for Gt and Lt, and is not allowed for other operators"
                                          properties:
                                            key:
                                              type: string
                                              description: The label's key.
                                              minLength: 1
                                              maxLength: 317
                                            operator:
                                              type: string
                                              description: How the label's value relates to the values.
                                              enum: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
                                            values:
                                              type: array
                                              description: The values, for In, NotIn, Gt and Lt.
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              items:
                                                type: string
                                                maxLength: 63
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: Preferences, each with its weight.
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                required: [weight, preference]
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    description: The weight of this preference.
                                    minimum: 1
                                    maximum: 100
                                  preference:
                                    type: object
                                    description: The requirements that a preferred machine meets.
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: Requirements for the machine's labels, all of which must hold.
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: object
                                          required: [key, operator]
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['Exists', 'DoesNotExist'] ? !has(self.values) || self.values.size() == 0 : has(self.values) && (self.operator in ['Gt', 'Lt'] ? self.values.size() == 1 : self.values.size() > 0)"
                                              message: "values is required for In and NotIn, has one number for Gt and Lt, and is not allowed for other operators"
                                          properties:
                                            key:
                                              type: string
                                              description: The label's key.
                                              minLength: 1
                                              maxLength: 317
                                            operator:
                                              type: string
                                              description: How the label's value relates to the values.
                                              enum: [In, NotIn, Exists, DoesNotExist, Gt, Lt]
                                            values:
                                              type: array
                                              description: The values, for In, NotIn, Gt and Lt.
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              items:
                                                type: string
                                                maxLength: 63
                        podAffinity:
                          type: object
                          description: Which pods the GM nodes run close to.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: Pods that must run in the same domain.
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                required: [topologyKey]
                                properties:
                                  labelSelector:
                                    type: object
                                    description: The pods that this rule applies to.
                                    x-kubernetes-map-type: atomic
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that a pod must have, with these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                      matchExpressions:
                                        type: array
                                        description: Requirements for the labels of a pod, all of which must hold.
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: object
                                          required: [key, operator]
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && self.values.size() > 0 : !has(self.values) || self.values.size() == 0"
                                              message: "values is required for In and NotIn, and not allowed for other operators"
                                          properties:
                                            key:
                                              type: string
                                              description: The label's key.
                                              minLength: 1
                                              maxLength: 317
                                            operator:
                                              type: string
                                              description: How the label's value relates to the values.
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                            values:
                                              type: array
                                              description: The values, for In and NotIn.
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              items:
                                                type: string
                                                maxLength: 63
                                  topologyKey:
                                    type: string
                                    description: The label of machines whose values are the domains, such as kubernetes.io/hostname.
                                    minLength: 1
                                    maxLength: 317
                                  namespaces:
                                    type: array
                                    description: The namespaces of those pods. Defaults to the namespace of the cluster.
                                    maxItems: 32
                                    x-kubernetes-list-type: atomic
                                    items:
                                      type: string
                                      maxLength: 63
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: Pods that preferably run in the same domain.
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                required: [weight, podAffinityTerm]
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    description: The weight of this preference.
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    type: object
                                    description: The pods, and the topology domain.
                                    required: [topologyKey]
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: The pods that this rule applies to.
                                        x-kubernetes-map-type: atomic
                                        properties:
                                          matchLabels:
                                            type: object
                                            description: Labels that a pod must have, with these values.
                                            maxProperties: 32
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            type: array
                                            description: Requirements for the labels of a pod, all of which must hold.
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              type: object
                                              required: [key, operator]
                                              x-kubernetes-validations:
                                                - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && self.values.size() > 0 : !has(self.values) || self.values.size() == 0"
                                                  message: "values is required for In and NotIn, and not allowed for other operators"
                                              properties:
                                                key:
                                                  type: string
                                                  description: The label's key.
                                                  minLength: 1
                                                  maxLength: 317
                                                operator:
                                                  type: string
                                                  description: How the label's value relates to the values.
                                                  enum: [In, NotIn, Exists, DoesNotExist]
                                                values:
                                                  type: array
                                                  description: The values, for In and NotIn.
                                                  maxItems: 64
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                      topologyKey:
                                        type: string
                                        description: The label of machines whose values are the domains, such as kubernetes.io/hostname.
                                        minLength: 1
                                        maxLength: 317
                                      namespaces:
                                        type: array
                                        description: The namespaces of those pods. Defaults to the namespace of the cluster.
                                        maxItems: 32
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: string
                                          maxLength: 63
                        podAntiAffinity:
                          type: object
                          description: Which pods the GM nodes keep away from.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: Pods that must not run in the same domain.
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                required: [topologyKey]
                                properties:
                                  labelSelector:
                                    type: object
                                    description: The pods that this rule applies to.
                                    x-kubernetes-map-type: atomic
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that a pod must have, with these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                      matchExpressions:
                                        type: array
                                        description: Requirements for the labels of a pod, all of which must hold.
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: object
                                          required: [key, operator]
                                          x-kubernetes-validations:
                                            - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && self.values.size() > 0 : !has(self.values) || self.values.size() == 0"
                                              message: "values is required for In and NotIn, and not allowed for other operators"
                                          properties:
                                            key:
                                              type: string
                                              description: The label's key.
                                              minLength: 1
                                              maxLength: 317
                                            operator:
                                              type: string
                                              description: How the label's value relates to the values.
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                            values:
                                              type: array
                                              description: The values, for In and NotIn.
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              items:
                                                type: string
                                                maxLength: 63
                                  topologyKey:
                                    type: string
                                    description: The label of machines whose values are the domains, such as kubernetes.io/hostname.
                                    minLength: 1
                                    maxLength: 317
                                  namespaces:
                                    type: array
                                    description: The namespaces of those pods. Defaults to the namespace of the cluster.
                                    maxItems: 32
                                    x-kubernetes-list-type: atomic
                                    items:
                                      type: string
                                      maxLength: 63
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: Pods that preferably run in other domains.
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                required: [weight, podAffinityTerm]
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    description: The weight of this preference.
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    type: object
                                    description: The pods, and the topology domain.
                                    required: [topologyKey]
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: The pods that this rule applies to.
                                        x-kubernetes-map-type: atomic
                                        properties:
                                          matchLabels:
                                            type: object
                                            description: Labels that a pod must have, with these values.
                                            maxProperties: 32
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            type: array
                                            description: Requirements for the labels of a pod, all of which must hold.
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              type: object
                                              required: [key, operator]
                                              x-kubernetes-validations:
                                                - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && self.values.size() > 0 : !has(self.values) || self.values.size() == 0"
                                                  message: "values is required for In and NotIn, and not allowed for other operators"
                                              properties:
                                                key:
                                                  type: string
                                                  description: The label's key.
                                                  minLength: 1
                                                  maxLength: 317
                                                operator:
                                                  type: string
                                                  description: How the label's value relates to the values.
                                                  enum: [In, NotIn, Exists, DoesNotExist]
                                                values:
                                                  type: array
                                                  description: The values, for In and NotIn.
                                                  maxItems: 64
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                      topologyKey:
                                        type: string
                                        description: The label of machines whose values are the domains, such as kubernetes.io/hostname.
                                        minLength: 1
                                        maxLength: 317
                                      namespaces:
                                        type: array
                                        description: The namespaces of those pods. Defaults to the namespace of the cluster.
                                        maxItems: 32
                                        x-kubernetes-list-type: atomic
                                        items:
                                          type: string
                                          maxLength: 63
                    tolerations:
                      type: array
                      description: Taints of a machine that the GM nodes tolerate.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          key:
                            type: string
                            description: The taint's key. If absent, all keys match, and operator must be Exists.
                            maxLength: 317
                          operator:
                            type: string
                            description: "Equal: the taint has this value. Exists: it has any value. Defaults to Equal."
                            enum: [Equal, Exists]
                          value:
                            type: string
                            description: The taint's value.
                            maxLength: 63
                          effect:
                            type: string
                            description: The taint's effect. If absent, all effects match.
                            enum: [NoSchedule, PreferNoSchedule, NoExecute]
                          tolerationSeconds:
                            type: integer
                            format: int64
                            description: How long NoExecute is tolerated. If absent, forever.
                    topologySpreadConstraints:
                      type: array
                      description: How the GM nodes are spread. If absent, as evenly as possible across zones and machines. The constraints always apply to the GM nodes of this cluster, so they have no selector.
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [topologyKey, whenUnsatisfiable]
                      items:
                        type: object
                        required: [maxSkew, topologyKey, whenUnsatisfiable]
                        x-kubernetes-validations:
                          - rule: "!has(self.minDomains) || self.whenUnsatisfiable == 'DoNotSchedule'"
                            message: minDomains is only allowed if whenUnsatisfiable is DoNotSchedule
                        properties:
                          maxSkew:
                            type: integer
                            format: int32
                            description: The maximum difference between the numbers of GM nodes in two domains.
                            minimum: 1
                          topologyKey:
                            type: string
                            description: The label of machines whose values are the domains.
                            minLength: 1
                            maxLength: 317
                          whenUnsatisfiable:
                            type: string
                            description: What to do with a GM node that fits nowhere.
                            enum: [DoNotSchedule, ScheduleAnyway]
                          minDomains:
                            type: integer
                            format: int32
                            description: The minimum number of domains.
                            minimum: 1
                          nodeAffinityPolicy:
                            type: string
                            description: Whether to honor the nodeSelector, and so ignore machines that it excludes.
                            enum: [Honor, Ignore]
                          nodeTaintsPolicy:
                            type: string
                            description: Whether to honor taints, and so ignore machines whose taints are not tolerated.
                            enum: [Honor, Ignore]
                    priorityClassName:
                      type: string
                      description: The PriorityClass of the GM nodes.
                      minLength: 1
                      maxLength: 253
                podAnnotations:
                  type: object
                  description: Annotations on the pods of the GM nodes.
                  maxProperties: 32
                  x-kubernetes-validations:
                    - rule: "self.all(key, !key.startsWith('groupmembership.io/'))"
                      message: "podAnnotations must not have keys that begin with groupmembership.io/"
                  additionalProperties:
                    type: string
                    maxLength: 4096
                podLabels:
                  type: object
                  description: Additional labels on the pods of the GM nodes.
                  maxProperties: 32
                  x-kubernetes-validations:
                    - rule: "self.all(key, !key.startsWith('groupmembership.io/') && !key.startsWith('app.kubernetes.io/'))"
                      message: "podLabels must not have keys that begin with groupmembership.io/ or app.kubernetes.io/"
                  additionalProperties:
                    type: string
                    maxLength: 63
                serviceAnnotations:
                  type: object
                  description: Annotations on the Service for clients, which has the name of the cluster.
                  maxProperties: 32
                  additionalProperties:
                    type: string
                    maxLength: 4096
                serviceLabels:
                  type: object
                  description: Additional labels on the Service for clients.
                  maxProperties: 32
                  x-kubernetes-validations:
                    - rule: "self.all(key, !key.startsWith('groupmembership.io/') && !key.startsWith('app.kubernetes.io/'))"
                      message: "serviceLabels must not have keys that begin with groupmembership.io/ or app.kubernetes.io/"
                  additionalProperties:
                    type: string
                    maxLength: 63
                serviceType:
                  type: string
                  description: The type of the Service for clients. If absent, ClusterIP. The others let machines outside Kubernetes call the GM nodes.
                  enum: [ClusterIP, NodePort, LoadBalancer]
                env:
                  type: array
                  description: More settings of the GM nodes, as environment variables.
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  x-kubernetes-validations:
                    - rule: "self.all(variable, !(variable.name in ['GM_NODE_ID', 'GM_HOST', 'GM_BIND', 'GM_BASE_PORT', 'GM_DATA_DIR', 'GM_CLUSTER_FILE', 'GM_SECRETS_FILE', 'GM_TLS_DIR', 'GM_INSECURE', 'GM_ACCESS', 'GM_POLICY_FILE', 'GM_KUBERNETES_URL', 'GM_KUBERNETES_CREDENTIALS', 'GM_ALLOWED_NAMESPACES']))"
                      message: env must not set what the operator sets, such as GM_HOST
                  items:
                    type: object
                    required: [name, value]
                    properties:
                      name:
                        type: string
                        description: The variable, such as GM_TRACES.
                        minLength: 1
                        maxLength: 253
                      value:
                        type: string
                        description: Its value. $(NAME) is replaced by the value of another variable.
                        maxLength: 4096
                security:
                  type: object
                  description: Who may talk to the GM nodes, and how.
                  default: {transport: tls, access: kubernetes}
                  x-kubernetes-validations:
                    - rule: self.transport == oldSelf.transport
                      fieldPath: .transport
                      message: security.transport can't be changed, because nodes with TLS and nodes without can't talk to each other. Delete the cluster, apply it again, and recreate its members' pods
                    - rule: has(self.nodeSecretName) == has(self.operatorSecretName)
                      message: security.nodeSecretName and security.operatorSecretName are only allowed together
                    - rule: self.transport == 'tls' || !has(self.nodeSecretName)
                      message: security.nodeSecretName is only allowed if transport is tls
                    - rule: self.transport == 'tls' || self.access == 'open'
                      message: security.access must be open if transport is plain, because tokens would be readable
                    - rule: "!has(self.certificateNames) || self.certificateNames.size() == 0 || (self.transport == 'tls' && !has(self.nodeSecretName))"
                      message: security.certificateNames is only allowed if the operator issues the certificates
                  properties:
                    transport:
                      type: string
                      description: "tls: TLS 1.3 on all TCP ports, with certificates on both sides between GM nodes. plain: no TLS."
                      default: tls
                      enum: [tls, plain]
                    access:
                      type: string
                      description: "kubernetes: a pod may only act as itself, and others as RBAC allows. open: everybody may do everything."
                      default: kubernetes
                      enum: [kubernetes, open]
                    nodeSecretName:
                      type: string
                      description: A Secret with ca.crt, tls.crt and tls.key for the GM nodes, which you or cert-manager create and renew. If absent, the operator does this.
                      minLength: 1
                      maxLength: 253
                    operatorSecretName:
                      type: string
                      description: A Secret with the same keys for the operator, as a client of the GM nodes. Its certificate needs the organization groupmembership.io:admins.
                      minLength: 1
                      maxLength: 253
                    certificateNames:
                      type: array
                      description: More host names and IPv4 addresses in the GM nodes' certificate, for callers outside Kubernetes. A change restarts the GM nodes.
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: >-
                              self.matches('^([*][.])?([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])*[a-z]([-a-z0-9]{0,61}[a-z0-9])?$')
                              || (self + '.').matches('^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){4}$')
                            message: security.certificateNames must be host names in lower case, or IPv4 addresses
                startFrom:
                  type: string
                  description: "What a new cluster starts from. Empty, or absent: nothing. Backup: it waits for gm restore --kubernetes. No effect once the cluster is formed."
                  enum: [Empty, Backup]
                namespaceLimits:
                  type: object
                  description: How much each namespace may use. A namespace's own limit overrides the default, and without either there is no limit. If this field sets any limit, it replaces all those that were set with gm limits.
                  properties:
                    defaults:
                      type: object
                      description: The limits of each namespace that does not have its own.
                      properties:
                        keyBytes:
                          x-kubernetes-int-or-string: true
                          description: The maximum size of the namespace's keys and values, such as 8Mi. Each key counts 64 bytes more.
                          minimum: 0
                          maxLength: 11
                          pattern: ^[0-9]{1,9}(Ki|Mi|Gi)?$
                        groups:
                          type: integer
                          format: int32
                          description: The maximum number of groups that have members, a policy or shards.
                          minimum: 0
                          maximum: 999999999
                        members:
                          type: integer
                          format: int32
                          description: The maximum number of members in all groups of the namespace.
                          minimum: 0
                          maximum: 999999999
                        shards:
                          type: integer
                          format: int32
                          description: The maximum number of shards in all groups of the namespace.
                          minimum: 0
                          maximum: 999999999
                        heartbeats:
                          type: integer
                          format: int32
                          description: The maximum number of heartbeats per second for members with three monitors. Each such member counts three per interval.
                          minimum: 0
                          maximum: 999999999
                    namespaces:
                      type: array
                      description: The limits of individual namespaces.
                      maxItems: 1000
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name, limits]
                        properties:
                          name:
                            type: string
                            description: The name of the namespace.
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          limits:
                            type: object
                            description: The limits that differ from the defaults.
                            properties:
                              keyBytes:
                                x-kubernetes-int-or-string: true
                                description: The maximum size of the namespace's keys and values, such as 8Mi. Each key counts 64 bytes more.
                                minimum: 0
                                maxLength: 11
                                pattern: ^[0-9]{1,9}(Ki|Mi|Gi)?$
                              groups:
                                type: integer
                                format: int32
                                description: The maximum number of groups that have members, a policy or shards.
                                minimum: 0
                                maximum: 999999999
                              members:
                                type: integer
                                format: int32
                                description: The maximum number of members in all groups of the namespace.
                                minimum: 0
                                maximum: 999999999
                              shards:
                                type: integer
                                format: int32
                                description: The maximum number of shards in all groups of the namespace.
                                minimum: 0
                                maximum: 999999999
                              heartbeats:
                                type: integer
                                format: int32
                                description: The maximum number of heartbeats per second for members with three monitors. Each such member counts three per interval.
                                minimum: 0
                                maximum: 999999999
            status:
              type: object
              description: The observed state.
              # Helm and Flux take a resource without a status for ready
              default:
                conditions:
                  - {type: Ready, status: Unknown, reason: Pending, message: the operator has not processed it yet, lastTransitionTime: "1970-01-01T00:00:00Z"}
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the spec that this status refers to.
                  minimum: 0
                conditions:
                  type: array
                  description: "The state of the cluster. Types: Ready, Formed, Scaling, Refused, DataLost, QuorumLost, SharedMachine, LimitsApplied, StrayData, RenewalOverdue, Paused."
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type:
                        type: string
                        description: The type of the condition.
                        maxLength: 316
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      status:
                        type: string
                        description: Whether the condition is true.
                        enum: ["True", "False", Unknown]
                      reason:
                        type: string
                        description: The reason, as one word in CamelCase.
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      message:
                        type: string
                        description: A message that explains the reason.
                        maxLength: 32768
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status of the condition last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of the spec that the condition refers to.
                        minimum: 0
                replicas:
                  type: integer
                  format: int32
                  description: How many pods the StatefulSet has.
                  minimum: 0
                readyReplicas:
                  type: integer
                  format: int32
                  description: How many of them are ready.
                  minimum: 0
                selector:
                  type: string
                  description: The label selector of the GM nodes' pods.
                  maxLength: 1024
                leader:
                  type: string
                  description: The GM node that is the Raft leader. Absent if none does.
                  maxLength: 253
                term:
                  type: integer
                  format: int64
                  description: The Raft term. It increases with each election.
                  minimum: 0
                clusterId:
                  type: string
                  description: The identity that was generated when the cluster was formed.
                  maxLength: 64
                recoveryEpoch:
                  type: integer
                  format: int32
                  description: How many forced recoveries the cluster has had.
                  minimum: 0
                nodes:
                  type: array
                  description: The GM nodes, as last observed.
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [nodeId]
                  items:
                    type: object
                    required: [nodeId, ready, inConfiguration]
                    properties:
                      nodeId:
                        type: string
                        description: The name of the GM node's pod.
                        minLength: 1
                        maxLength: 253
                      peerId:
                        type: string
                        description: The GM node's name, a dot, and the identity of its volume. Absent if unknown.
                        maxLength: 512
                      role:
                        type: string
                        description: leader, follower, candidate, listener or unformed. Absent if unknown.
                        maxLength: 64
                      ready:
                        type: boolean
                        description: Whether the pod is ready.
                      inConfiguration:
                        type: boolean
                        description: Whether the GM node has a vote.
                      survivor:
                        type: object
                        description: What the cluster would keep if it was recovered from this GM node. Absent while there is a majority, and for GM nodes without a vote.
                        required: [lastLogTerm, lastLogIndex]
                        properties:
                          lastLogTerm:
                            type: integer
                            format: int64
                            description: The term of the newest entry in the GM node's log. The GM node with the largest term has the most recent data.
                            minimum: 0
                          lastLogIndex:
                            type: integer
                            format: int64
                            description: The index of that entry. Among GM nodes with the same term, the one with the largest index has the most recent data.
                            minimum: 0
                          groups:
                            type: integer
                            format: int32
                            description: How many groups the GM node knows.
                            minimum: 0
                          members:
                            type: integer
                            format: int32
                            description: How many members the GM node knows.
                            minimum: 0
                          keys:
                            type: integer
                            format: int32
                            description: How many keys the GM node knows.
                            minimum: 0
                          refusal:
                            type: string
                            description: Why the operator would not recover from this GM node. Absent if it would.
                            maxLength: 32768
                groups:
                  type: integer
                  format: int32
                  description: How many groups have members.
                  minimum: 0
                members:
                  type: integer
                  format: int32
                  description: How many members all groups have in total.
                  minimum: 0
                image:
                  type: string
                  description: The image that every GM node runs. Absent if they differ.
                  maxLength: 512
                storageSize:
                  x-kubernetes-int-or-string: true
                  description: The size that the smallest PVC of the GM nodes requests. If the volumes can't grow, spec.storage.size may go back to it.
                  maxLength: 32
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
