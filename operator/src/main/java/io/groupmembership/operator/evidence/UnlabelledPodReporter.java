package io.groupmembership.operator.evidence;

import io.groupmembership.operator.evidence.EvidenceDecision.PodLookup;
import io.groupmembership.operator.evidence.EvidenceDecision.Termination;
import io.groupmembership.operator.group.GroupMirror;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.schedule.PeriodicJobs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the nodes to check members whose pods are not among those with the group's label. The operator can't tell
 * whether such a pod has lost its label or is gone; the nodes look it up and decide. This works from the views, so it
 * also finds labels that were removed while no operator ran.
 */
public final class UnlabelledPodReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnlabelledPodReporter.class);
    private static final int MAX_BATCH_SIZE = 1_000;
    private static final int RETRY_SECONDS = 10;

    private final PodCache pods;
    private final GroupMirror mirror;
    private final EvidenceClient nodes;
    private final ScheduledExecutorService executor;
    private final Set<GroupKey> changed = ConcurrentHashMap.newKeySet();

    /** Groups that had such members at their last check: the node may have failed. */
    private final Set<GroupKey> unsettled = ConcurrentHashMap.newKeySet();

    private final Consumer<GroupKey> viewListener = changed::add;
    private final SlimInformer.Listener<PodInfo> podListener = (before, after) -> before.filter(
                    pod -> after.filter(now -> now.group().equals(pod.group())).isEmpty())
            .ifPresent(pod -> changed.add(new GroupKey(pod.namespace(), pod.group())));

    public UnlabelledPodReporter(PodCache pods, GroupMirror mirror, AnyNodeClient node) {
        this.pods = pods;
        this.mirror = mirror;
        this.nodes = new EvidenceClient(node);
        this.executor = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .name("gm-unlabelled-" + mirror.cluster())
                .daemon()
                .factory());
    }

    /** Call this before the mirror starts, so that its first views are checked. */
    public void start() {
        pods.addListener(podListener);
        mirror.addViewListener(viewListener);
        PeriodicJobs.schedule(executor, Duration.ofSeconds(1), this::checkChangedGroups);
        PeriodicJobs.schedule(executor, Duration.ofSeconds(RETRY_SECONDS), () -> changed.addAll(unsettled));
    }

    private void checkChangedGroups() {
        if (!pods.hasSynced()) {
            return;
        }
        for (GroupKey group : List.copyOf(changed)) {
            changed.remove(group);
            try {
                check(group);
            } catch (IOException | RuntimeException e) {
                LOG.info("{}: could not ask the nodes about pods without the label: {}", group, e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void check(GroupKey group) throws IOException, InterruptedException {
        // a member without a run may be an agent that the user has put into a pod, which needs no label
        List<Termination> strays = mirror.podMembers(group).entrySet().stream()
                .filter(member -> member.getValue().run() != 0
                        && pods.byUid(member.getKey())
                                .filter(pod -> pod.group().equals(group.name()))
                                .isEmpty())
                .map(member -> new Termination(
                        member.getValue().memberId(),
                        member.getValue().incarnation(),
                        false,
                        "no pod with the label",
                        PodLookup.REQUIRED))
                .limit(MAX_BATCH_SIZE)
                .toList();
        if (strays.isEmpty()) {
            unsettled.remove(group);
        } else {
            unsettled.add(group);
            int _ = nodes.report(group, strays);
        }
    }

    @Override
    public void close() {
        pods.removeListener(podListener);
        mirror.removeViewListener(viewListener);
        executor.shutdownNow();
    }
}
