package io.groupmembership.operator.evidence;

import io.groupmembership.operator.evidence.EvidenceDecision.ObservedRun;
import io.groupmembership.operator.group.GroupMirror;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the pods of one cluster's groups, and tells its nodes which members' processes have ended. Pods that crash
 * together are reported together, and so leave in one view. A failed report is retried. Processes that ended before the
 * operator started are reported too, because members identify the containers that they belong to.
 */
public final class EvidenceReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EvidenceReporter.class);
    private static final int MAX_BATCH_SIZE = 1_000;

    private final PodCache pods;
    private final GroupMirror mirror;
    private final EvidenceClient nodes;
    private final PodCheckQueue changed;

    /**
     * The last states of deleted pods, until the nodes know what they prove: a kubelet deletes a pod just after it
     * reports its end.
     */
    private final Map<UUID, PodInfo> deleted = new ConcurrentHashMap<>();

    private final SlimInformer.Listener<PodInfo> deletions = (before, after) -> before.filter(
                    pod -> after.isEmpty() && pod.status().terminating())
            .ifPresent(pod -> this.deleted.put(pod.uid(), pod));

    // used only on the thread of the checks
    private final Map<UUID, ObservedRun> observedRuns = new HashMap<>();
    private final Map<UUID, Long> reportedIncarnations = new HashMap<>();
    private boolean isFailing;

    /**
     * @param nodes base URLs of the cluster's nodes, asked before each request
     * @param http the client for the nodes; this class does not close it
     */
    public EvidenceReporter(PodCache pods, GroupMirror mirror, Supplier<List<URI>> nodes, HttpClient http) {
        this.pods = pods;
        this.mirror = mirror;
        this.nodes = new EvidenceClient(new AnyNodeClient(http, nodes));
        this.changed = new PodCheckQueue(
                "gm-evidence-" + mirror.cluster(), pods, mirror, group -> mirror.podsOf(group).stream(), this::check);
    }

    public void start() {
        // first, so that a check of a deleted pod finds its last state
        pods.addListener(deletions);
        changed.start();
    }

    private void check(List<UUID> uids) {
        Map<GroupKey, List<EvidenceDecision.Termination>> found = new TreeMap<>();
        Map<EvidenceDecision.Termination, UUID> podUids = new HashMap<>();
        Map<GroupKey, Map<UUID, MirroredMember>> members = new HashMap<>();
        for (UUID uid : uids) {
            Optional<PodInfo> pod = pods.byUid(uid).or(() -> Optional.ofNullable(deleted.get(uid)));
            if (pod.isEmpty()) {
                forget(uid);
                continue;
            }
            GroupKey group = new GroupKey(pod.get().namespace(), pod.get().group());
            Optional<MirroredMember> member = Optional.ofNullable(
                    members.computeIfAbsent(group, mirror::podMembers).get(uid));
            Optional<EvidenceDecision.Termination> end = observe(pod.get(), member);
            end.ifPresent(ended -> {
                found.computeIfAbsent(group, _ -> new ArrayList<>()).add(ended);
                podUids.put(ended, uid);
            });
            if (end.isEmpty() && deleted.containsKey(uid)) {
                forget(uid);
            }
        }
        found.forEach((group, ended) -> {
            for (int from = 0; from < ended.size(); from += MAX_BATCH_SIZE) {
                report(group, ended.subList(from, Math.min(ended.size(), from + MAX_BATCH_SIZE)), podUids);
            }
        });
    }

    /** The end of the observed incarnation, if this observation proves it. */
    private Optional<EvidenceDecision.Termination> observe(PodInfo pod, Optional<MirroredMember> member) {
        if (!EvidenceDecision.endsWithContainers(pod)) {
            return Optional.empty();
        }
        if (pod.status().terminating()) {
            return member.filter(one -> one.incarnation() > reportedIncarnations.getOrDefault(pod.uid(), 0L))
                    .flatMap(one -> EvidenceDecision.deleted(pod, one));
        }
        if (member.isPresent() && member.get().run() != 0) {
            // repeat the report with each change of the pod or the view: the node knows better what runs
            return EvidenceDecision.endedRun(pod, member.get());
        }
        Optional<ObservedRun> observedRun = EvidenceDecision.observeRun(
                Optional.ofNullable(observedRuns.get(pod.uid())), pod, member, System.nanoTime());
        observedRun.ifPresent(seen -> remember(pod.uid(), seen));
        return observedRun
                .filter(seen -> seen.incarnation() > reportedIncarnations.getOrDefault(pod.uid(), 0L))
                .flatMap(seen -> EvidenceDecision.ended(seen, pod))
                .or(() -> member.flatMap(one -> EvidenceDecision.neverRan(pod, one)));
    }

    private void forget(UUID uid) {
        deleted.remove(uid);
        observedRuns.remove(uid);
        reportedIncarnations.remove(uid);
    }

    private void remember(UUID uid, ObservedRun seen) {
        ObservedRun before = observedRuns.put(uid, seen);
        if (!seen.settled() && (before == null || before.sinceNanos() != seen.sinceNanos())) {
            changed.checkAgain(List.of(uid), EvidenceDecision.SETTLED_AFTER);
        }
    }

    private void report(
            GroupKey group, List<EvidenceDecision.Termination> ended, Map<EvidenceDecision.Termination, UUID> podUids) {
        try {
            int removed = nodes.report(group, ended);
            isFailing = false;
            ended.forEach(one -> Optional.ofNullable(podUids.get(one)).ifPresent(uid -> {
                reportedIncarnations.put(uid, one.incarnation());
                if (deleted.containsKey(uid)) {
                    forget(uid);
                }
            }));
            LOG.info("{}: {} of {} members ended with their containers", group, removed, ended.size());
        } catch (IOException e) {
            // without a majority, each group is retried every second
            if (!isFailing) {
                LOG.info("{}: could not tell the nodes that {} members ended: {}", group, ended.size(), e.toString());
            }
            isFailing = true;
            changed.checkAgain(ended.stream()
                    .flatMap(one -> Stream.ofNullable(podUids.get(one)))
                    .toList());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        pods.removeListener(deletions);
        changed.close();
    }
}
