# The source of docs/reference/reasons.md. Each reason has its meaning, and then what the user should do.
# ReferenceTest compares these names with the reasons that ReasonScanner finds in the code.

- heading: A cluster is not ready
  introduction: >-
    These are the reasons of the condition `Ready` of a `GroupMembershipCluster`, while the operator waits.
    `kubectl get gmc` shows the reason in its last column. `QuorumLost`, `BadCertificate`, `StepFailed`,
    `KubernetesRefused` and `LookFailed` also cause a warning event.
  reasons:
    InProgress:
      - The operator is taking a [step](#steps-of-the-operator), which the message names.
      - Wait.
    Applying:
      - The operator has not yet applied or checked a change of the spec.
      - Wait.
    NodesStarting:
      - A GM node that the next step needs does not answer yet, or is not ready.
      - If this lasts, check its pod, its PVC, and [where it may run](../kubernetes-cluster.md#where-nodes-run).
    NodesUnready:
      - The operator has nothing left to do, but some GM nodes are not ready.
      - Check their pods. The message has the cause if Kubernetes reports one.
    TokenRefused:
      - The Kubernetes API server refuses the tokens of the GM nodes themselves, so no pod can join. Members keep working.
      - Nothing, if their ServiceAccount was deleted, because the operator then creates it again and restarts them, unless the cluster is paused. If the account exists and this lasts, delete their pods, one at a time.
    ConfigurationChanging:
      - The GM nodes are changing their Raft configuration, and the joint configuration is in force.
      - Wait.
    SeatsMoving:
      - Members with three monitors are still getting new monitors after the previous step.
      - Wait.
    NoSuccessor:
      - None of the GM nodes that stay after scaling down can become the Raft leader yet.
      - Get these GM nodes running.
    DisruptionBudget:
      - The operator must restart a GM node, but the PodDisruptionBudget does not allow the eviction.
      - Get all other GM nodes ready. Remove any budget of your own that selects them.
    QuorumLost:
      - Fewer than a majority of the GM nodes are active, or they have no Raft leader.
      - Bring the failed GM nodes back. An election ends by itself.
    WaitingForBackup:
      - The cluster has `spec.startFrom` set to `Backup`, and has not received one yet.
      - "[Restore a backup](../backup.md#restoring-into-a-new-cluster) with the command in the message."
    FormerCluster:
      - Kubernetes has not yet deleted the objects of an earlier cluster with the same name.
      - Wait.
    CertificatesChanging:
      - The cluster is [moving to other certificates](../certificates.md#moving-to-other-certificates).
      - Wait until all members trust the old and the new CAs.
    BadCertificate:
      - A Secret with certificates is missing or invalid.
      - Correct the Secret that the message names. See [what it must contain](../certificates.md#bring-your-own-certificates).
    Paused:
      - The operator has work to do, but the cluster is [paused](../kubernetes-cluster.md#pause).
      - Remove the annotation `groupmembership.io/paused`.
    StepFailed:
      - The operator could not complete a request to a GM node. It tries again.
      - If this lasts, read that GM node's log, and check that the operator can reach its [ports](../install-operator.md#networkpolicies).
    LookFailed:
      - An unexpected error kept the operator from checking the cluster, so `Ready` is `Unknown`. It tries again.
      - If this lasts, read the error in the message, and the operator's log.

- heading: The operator refuses a change
  introduction: >-
    These are the reasons of the condition `Refused`, and of a warning event. `Ready` has the same reason if the refusal
    blocks the operator's next step.
  reasons:
    KubernetesRefused:
      - The API server has rejected a request of the operator.
      - Correct what the message quotes, such as a quota, a [permission](../install-operator.md#permissions), or a storage class that can't [enlarge volumes](../kubernetes-cluster.md#larger-volumes).
    NodeRefused:
      - A GM node has rejected a step of the operator.
      - Correct the cause that the message quotes. The operator tries again.
    HeartbeatRefused:
      - The GM nodes reject the policy in `spec.heartbeat`.
      - Choose another policy, or change the GM nodes' settings in `spec.env`.
    NameTaken:
      - One of your objects has [a name that the operator needs](../kubernetes-cluster.md#what-the-operator-owns).
      - Rename the cluster, delete your object, or hand it over.
    UnsafeScaleDown:
      - After the removal of a GM node, fewer than a majority would be active.
      - Bring the failed GM nodes back first.
    StaleVolume:
      - A volume has data that [the operator can't replace](../scaling.md#scaling-up-again), or belongs to another cluster.
      - Delete the PVC that the message names, and its pod.
    ClaimTooSmall:
      - "[A PVC that you created](../kubernetes-cluster.md#pvcs-that-you-create) is smaller than `spec.storage.size`."
      - Enlarge it.
    FoundVolumes:
      - The volumes already belong to a cluster, but the Secret `NAME-identity` is missing.
      - To keep the data, restore the Secret. To start with no groups, delete the PVCs.
    SecretMissing:
      - The cluster has had a forced recovery, but the identity Secret of that recovery is missing.
      - Restore the Secret that the message names.
    DataLost:
      - The cluster had formed, but now every volume is empty.
      - Restore a volume. To start again without the old groups, delete the identity Secrets, and anything else that the message names.
    MajorityLost:
      - A majority of the volumes is lost.
      - Restore them, or use a [forced recovery](../recovery.md#forced-recovery). If no voting GM node is left, first [back up another one's volume](../backup.md#from-a-stopped-volume), and then restore the lost volumes or that backup. Scaling can't repair this.
    RecoveryRefused:
      - A forced recovery would be unsafe. Either the chosen GM node does not answer, or other volumes may still exist.
      - Follow the message, and see [If the command refuses](../recovery.md#if-the-command-refuses).
    MembersLackToken:
      - The spec asks for [access control](../kubernetes-cluster.md#turning-access-control-on), but some sidecars have no token.
      - Recreate the pods that the message names.
    MembersUseOtherTransport:
      - Some sidecars were injected for another `spec.security.transport`, and can't join.
      - Recreate the pods that the message names.
    RenewalFailed:
      - The operator could not issue or renew the cluster's certificates.
      - Correct the cause in the message before they expire.
    CaNotPublished:
      - The operator could not write the ConfigMap with the cluster's CAs into a namespace.
      - Correct the cause in the message, such as an object of yours with the same name.
    PodsNotReadable:
      - The operator could not write the RoleBinding that lets the GM nodes read the pods of a namespace.
      - Correct the cause in the message, such as an object of yours with the same name.

- heading: Other conditions of a cluster
  introduction: "[Conditions](../kubernetes-cluster.md#conditions) explains each type."
  reasons:
    AllNodesReady: ["`Ready` is true.", Nothing.]
    Formed: ["`Formed` is true.", Nothing.]
    Forming:
      - "`Formed` is false, because not all GM nodes have joined the new cluster yet."
      - Wait, or see the reason of `Ready`.
    NodesChange: ["`Scaling` is true. The message names the step.", Wait.]
    NoChange: ["`Scaling` is false.", Nothing.]
    NothingRefused: ["`Refused` is false.", Nothing.]
    DataFound: ["`DataLost` is false.", Nothing.]
    Quorum: ["`QuorumLost` is false.", Nothing.]
    NodesTogether:
      - "`SharedMachine` is true: several GM nodes run on one machine, and would fail together."
      - Provide more [eligible machines](../kubernetes-cluster.md#where-nodes-run). A GM node can move only when its pod is recreated, and only if its volume can move.
    NodesSpread: ["`SharedMachine` is false.", Nothing.]
    PausedByAnnotation: ["`Paused` is true.", "To resume, remove the annotation `groupmembership.io/paused`."]
    NotPaused: ["`Paused` is false.", Nothing.]
    RenewalOverdue:
      - "`RenewalOverdue` is true: a certificate will expire soon. This also causes a warning event."
      - If you bring your own certificates, renew them. Otherwise see the condition `Refused`.
    NotOverdue: ["`RenewalOverdue` is false.", Nothing.]
    Applied: ["`LimitsApplied` is true.", Nothing.]
    NotSet: ["`LimitsApplied` is true, because `spec.namespaceLimits` sets no limit.", Nothing.]
    Pending: ["`LimitsApplied` is unknown, because the operator has not sent the limits yet.", Wait.]
    NotApplied:
      - "`LimitsApplied` is not true, because the GM nodes can't be reached, or reject the limits."
      - Correct the cause in the message.
    NamespaceDeleted:
      - "`StrayData` is true: the cluster has [data of a deleted namespace](../namespaces.md#data-that-is-left-behind). This also causes a warning event."
      - Run `gm namespaces delete NAMESPACE`.
    NamespaceNotAllowed:
      - "`StrayData` is true: a namespace outside `spec.allowedNamespaces` has data. This also causes a warning event."
      - Allow the namespace, or run `gm namespaces delete NAMESPACE`.
    NamespaceReused:
      - This is only a warning event. A deleted namespace was created again, and has the old data.
      - If that data was another team's, run `gm namespaces delete NAMESPACE`.
    NoStrayData: ["`StrayData` is false.", Nothing.]
    NotChecked: [The operator could not check this condition., "See its message, and the condition `Ready`."]

- heading: Steps of the operator
  introduction: Each step causes a normal event on the cluster.
  reasons:
    DrawHeartbeatSecret: [It has created the Secret that protects heartbeats., Nothing.]
    RaiseReplicas: ["It has created the StatefulSet, or added pods to it.", Nothing.]
    DropClaim: ["It has deleted a PVC that never had a volume, so that a new one follows the corrected spec.", Nothing.]
    DropStatefulSet: ["It has deleted the StatefulSet of a cluster that has not formed, because the spec asks for other volumes.", Nothing.]
    RecordIdentity: ["It has recorded the cluster's id, and the volume on which the cluster starts, in the Secret `NAME-identity`.", Keep that Secret for as long as you keep the volumes.]
    Form: [It has told a GM node which cluster it belongs to., Nothing.]
    Configure: ["It has added a GM node to the Raft configuration, or removed one.", Nothing.]
    MoveLeadership: [It has moved the Raft leadership away from a GM node that it will restart or remove., Nothing.]
    LowerReplicas: [It has removed the pods of GM nodes that have left the Raft configuration., Nothing.]
    DeleteVolume: [It has deleted the PVC of a GM node that was removed., Nothing.]
    Reset: ["It has told a GM node that was removed earlier to set its old data aside, and to [join as a new peer](../scaling.md#scaling-up-again).", Nothing.]
    GrowVolume: [It has requested a larger volume for a GM node., Nothing.]
    RestartPod: ["It has evicted a GM node's pod, so that the pod is recreated from the current spec.", Nothing.]
    RecordRecovery: ["It has recorded from which GM node a [forced recovery](../recovery.md#what-the-operator-does) continues.", Nothing.]
    Recover: [It has told that GM node to continue alone., Nothing.]
    ForgetRecovery: ["It has removed the request for a forced recovery, because a majority is up.", Nothing.]

- heading: Conditions of a Group
  introduction: >-
    These are the reasons of `Ready`, `Synced`, `Conflict`, `NetworkBlocked` and `ShardsOwned`. `ClusterNotFound` and
    `NodesUnreachable` also appear in the conditions of [its Services](#services-of-a-group).
  reasons:
    Kept: ["`Ready` is true: the group belongs to a cluster, which has accepted its policy.", Nothing.]
    UpToDate: ["`Synced` is true.", Nothing.]
    ClusterNotFound: [The group's cluster does not exist., "Create the cluster, or delete the Group and its pods."]
    NodesUnreachable:
      - The operator can't reach any GM node of the cluster, so the status may be out of date.
      - See the cluster's condition `Ready`.
    NamespaceNotAllowed:
      - The cluster does not allow the group's namespace.
      - Ask the cluster's owner to [share it](../kubernetes-cluster.md#sharing-a-cluster).
    PolicyRefused: [The GM nodes have rejected the policy in the Group's spec., Correct what the message names.]
    AlsoInOtherCluster:
      - "`Conflict` is true: another cluster has a separate group of the same name, which this Group does not show."
      - Make all members [use one cluster](../pods.md#which-cluster), or rename one of the groups.
    NetworkPolicy:
      - "`NetworkBlocked` is true: a NetworkPolicy may block the traffic between a pod and the GM nodes."
      - Allow [these ports](../install-operator.md#networkpolicies). The message has the command, or says whom to ask.
    AllOwned: ["`ShardsOwned` is true.", Nothing.]
    Assigning: [Shards are being assigned., Wait.]
    Resizing: [The number of shards changes as soon as all shards are released., Wait.]
    NoTakers: [No member that is ready and not drained asks for shards., "Start such a member, or undo a drain."]
    AtCapacity: [All members have as many shards as they accept., "Add members, or let each accept more shards."]
    Stuck:
      - An owner does not release its shards. Either their work is still stopping, or its agent can't reach the GM nodes.
      - Read the logs of the owner's application and sidecar.
    NotApplied:
      - "`ShardsOwned` is unknown, because the operator could not apply `spec.shards`."
      - Correct the cause in the message.

- heading: Services of a Group
  introduction: >-
    These are the reasons of `ServiceBound` and `LeaderServiceBound`, which are true only while
    [the Service](../services.md) has a ready endpoint.
  reasons:
    Bound: [The Service has a ready endpoint., Nothing.]
    Pending: [The operator has not checked the endpoints yet., Wait.]
    ServiceNotFound: [The Service does not exist in the Group's namespace., "Create it, without a selector."]
    ServiceHasSelector: ["The Service has a selector, so Kubernetes chooses its endpoints.", Create it again without `spec.selector`.]
    ServiceIsExternalName: ["The Service has the type `ExternalName`, which has no endpoints.", Use a Service of another type.]
    ServiceTaken: [An older Group names the same Service., Give each Group its own Service.]
    SlicesNotWritten: [The API server has rejected the Service's EndpointSlices., Correct the cause that the message quotes.]
    NoMembers: [The group has no members., "See [My pod does not join](../pod-does-not-join.md)."]
    NoLeader: ["No member may lead, because each is drained, is not ready, or has no sidecar.", "See [who leads](../pods.md#who-leads)."]
    NotReady:
      - The pod fails its readiness probe or its check, or stands by.
      - "Check the application. A leader that hangs keeps the lead, unless its pod has `groupmembership.io/lead: ready` or a liveness probe."
    Drained: [The pod is drained., "[Undo the drain](../pods.md#drain-a-pod), or add a pod."]
    PodTerminating: [The pod is being deleted., Wait for another pod to take over.]
    NotAPod: ["The member did not join as a labelled pod, and only those become endpoints.", Run the member as a pod with the group's label.]
    PodNotFound: ["The member's pod has lost the label, or is gone.", Wait until the member is removed.]
    PortNotFound:
      - No container has the port that `targetPort` names, or the pod has no address of the Service's IP family.
      - Correct the Service's `targetPort` or `ipFamilies`.

- heading: Events of a Group
  introduction: "`kubectl describe gmg GROUP` shows them."
  reasons:
    Left: [Members have left., Nothing.]
    Crashed:
      - Members were removed because they had failed or stopped answering. The message has the evidence.
      - If you did not expect this, see [The pod was removed](../pod-does-not-join.md#the-pod-was-removed).
    Evicted: ["Members were evicted, for example by `gm leave`, or because their application was restarted.", "Nothing, if you expected it. The message says why."]
    Replaced: [Other instances have taken the place of members with the same ids., "Nothing, unless two running processes share an id."]
    Removed: [Several members were removed for different reasons., See the reasons in the message.]
    LeaderChanged: [The group's leader has changed. The message says why., "Nothing, unless [the leader keeps changing](../leading.md#if-the-leader-keeps-changing)."]
    LeadRequested: ["The GM nodes have accepted your request to [move the lead](../pods.md#move-the-lead).", Wait until the old leader has stopped.]
    LeadRefused: [The GM nodes have rejected that request., "Correct the cause in the message, and set the annotation again."]
    LeaderNotReady: ["The operator moves the lead, because the leader [stays unready](../leader-only.md#an-unready-leader).", Find out why the old leader failed its readiness probe.]
    TrialStarted: ["A pod of a new revision gets the lead for its [trial](../trials.md).", Wait.]
    TrialPassed: ["The revision has passed, so all its pods may become ready and lead.", Nothing.]
    TrialInterrupted: ["A trial has ended without a result, and will be repeated.", "Wait. If it happens again, correct the cause in the message."]
    TrialFailed: ["The revision has [failed its trial](../trials.md#if-a-trial-fails), so the rollout stops.", "Roll back or correct the workload. To try again, delete the pod."]
    OldCrds: ["No trial can begin, because the CRDs are older than the operator.", "[Upgrade](../upgrades.md#upgrade) the CRDs."]

- heading: Events of pods and Services
  introduction: "`kubectl describe` shows them for the pod or the Service."
  reasons:
    WaitingForAgent:
      - The pod's containers wait for the sidecar, which does not answer its startup probe.
      - Read the sidecar's log, with the command in the message.
    WaitingForMembership:
      - The pod's containers wait until the pod is a member.
      - See the message, and [The sidecar does not join](../pod-does-not-join.md#the-sidecar-does-not-join).
    NoMember:
      - The pod has a sidecar, but is not a member.
      - See the message, and [The sidecar does not join](../pod-does-not-join.md#the-sidecar-does-not-join).
    JoinedWithoutSidecar:
      - The pod [has the label but no sidecar](../pods.md#the-label-decides). It is a member, but never leads.
      - If it should be able to lead, put the label into the pod template.
    NotInjected:
      - The pod has the label but no sidecar, and can't be a member without one.
      - Correct the cause in the message, or put the label into the pod template.
    WhileLeader:
      - Something in the pod's spec may not work as you expect in a pod that [runs only on the leader](../leader-only.md).
      - Check what the message names.
    SendsToStandbys:
      - A Service sends traffic to pods that stand by, or names another group than that of its pods.
      - "[Narrow it to the leader](../services.md#narrow-an-existing-service-to-the-leader)."
    SelectsNobody:
      - A Service that was narrowed to the leader has no endpoint. Either the group has no pods, or the rest of the selector does not match the leader.
      - Select only labels that all pods of the group have. If the workload no longer has a standby, remove the annotation `groupmembership.io/leader-of`.
