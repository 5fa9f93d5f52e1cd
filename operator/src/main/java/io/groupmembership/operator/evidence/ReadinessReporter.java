package io.groupmembership.operator.evidence;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.client.http.Request;
import io.groupmembership.operator.group.GroupMirror;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.DrainOwner;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the nodes of a cluster which pods are drained or ready to lead, if the nodes' information is out of date. This
 * matters only for drained pods and pods that may lead only while they are ready; all others are always ready to lead.
 *
 * <p>A sidecar with a check reports readiness itself. The sidecar of a terminating pod learns of the end only after the
 * application, and would inherit work until then. So such a pod is marked, which takes its shards, and drained unless
 * it leads: a drain would stop the leader's command without its hook and its grace period.
 *
 * <p>The operator undoes only its own drains. It becomes the {@link DrainOwner} before it drains, and stays so until
 * the nodes have confirmed the undo. So it may end at any point, and the next operator continues.
 */
public final class ReadinessReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReadinessReporter.class);

    private static final JsonMapper JSON = new JsonMapper();

    private final PodCache pods;
    private final GroupMirror mirror;
    private final AnyNodeClient node;
    private final PodCheckQueue changed;

    /** The pods that were checked as members, so that most views cost nothing. The checks' thread uses this. */
    private final Set<UUID> seen = new HashSet<>();

    /**
     * The terminating pods that were reported, so that later views cost no request. Only the thread of {@link #changed}
     * uses this.
     */
    private final Set<UUID> terminating = new HashSet<>();

    /** For each terminating pod, the incarnation that the nodes refused to mark. The same thread uses this. */
    private final Map<UUID, Long> refused = new HashMap<>();

    /**
     * @param nodes base URLs of the cluster's nodes, asked before each request
     * @param http the client for the nodes; this class does not close it
     */
    public ReadinessReporter(PodCache pods, GroupMirror mirror, Supplier<List<URI>> nodes, HttpClient http) {
        this.pods = pods;
        this.mirror = mirror;
        this.node = new AnyNodeClient(http, nodes);
        this.changed =
                new PodCheckQueue("gm-readiness-" + mirror.cluster(), pods, mirror, this::affectedByView, this::check);
    }

    private Stream<PodInfo> affectedByView(GroupKey group) {
        List<PodInfo> all = mirror.podsOf(group);
        Map<UUID, MirroredMember> members = all.isEmpty() ? Map.of() : mirror.podMembers(group);
        return all.stream()
                .filter(pod -> pod.leadsWhenReady()
                        || pod.status().drained()
                        || pod.status().terminating()
                        || !seen.contains(pod.uid())
                        || DrainOwner.of(pod) != DrainOwner.NONE
                        || (members.containsKey(pod.uid())
                                && members.get(pod.uid()).isDrained()));
    }

    public void start() {
        changed.start();
    }

    private void check(List<UUID> uids) {
        if (!mirror.knowsAllGroups()) {
            changed.checkAgain(uids);
            return;
        }
        Map<GroupKey, Map<UUID, MirroredMember>> members = new HashMap<>();
        for (UUID uid : uids) {
            try {
                Optional<PodInfo> pod =
                        pods.byUid(uid).filter(one -> one.cluster().stream().allMatch(mirror.cluster()::equals));
                if (pod.isEmpty()) {
                    seen.remove(uid);
                    terminating.remove(uid);
                    refused.remove(uid);
                    continue;
                }
                GroupKey group = new GroupKey(pod.get().namespace(), pod.get().group());
                MirroredMember member =
                        members.computeIfAbsent(group, mirror::podMembers).get(uid);
                if (member == null) {
                    // the sidecar may bring an earlier release's drain into its next membership
                    if (pod.get().status().drained() && DrainOwner.of(pod.get()) == DrainOwner.NONE) {
                        mirror.recordDrainOwner(pod.get(), DrainOwner.OPERATOR);
                    }
                } else if (!pod.get().status().terminating()) {
                    report(group, member, pod.get());
                    seen.add(uid);
                } else if (needsReportOfEnd(group, member, pod.get())) {
                    reportEnd(group, member, pod.get());
                    terminating.add(uid);
                }
            } catch (IOException | RuntimeException e) {
                LOG.info(
                        "{}: could not tell the nodes whether pod {} is ready to lead: {}",
                        mirror.cluster(),
                        uid,
                        e.toString());
                changed.checkAgain(List.of(uid));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
     * Whether the nodes must still be told that this pod is terminating. A pod without an agent gets no work anyway.
     */
    private boolean needsReportOfEnd(GroupKey group, MirroredMember member, PodInfo pod) {
        boolean isSettled = member.isDrained() || (mirror.leads(group, member) && mayKeepLead(member, pod));
        return !(pod.joinMethod() instanceof JoinMethod.Operator)
                && !(isSettled && terminating.contains(pod.uid()))
                && refused.getOrDefault(pod.uid(), 0L) != member.incarnation();
    }

    /**
     * Whether a terminating leader may lead until it ends. A release that has never worked may not, so that it does not
     * delay its own rollback.
     */
    private static boolean mayKeepLead(MirroredMember member, PodInfo pod) {
        return !pod.status().drained()
                && (member.isReady()
                        || pod.lead()
                                .trial()
                                .filter(trial -> !trial.state().equals("passed"))
                                .isEmpty());
    }

    /**
     * Marks a member as terminating, and drains it unless it keeps the lead. The nodes say who leads. A pod that gains
     * the lead after their answer was already terminating, and loses it again.
     */
    private void reportEnd(GroupKey group, MirroredMember member, PodInfo pod)
            throws IOException, InterruptedException {
        Optional<View> view = mirror.latestViewOf(group, pod.uid());
        Optional<Member> listed = view.stream()
                .flatMap(one -> one.members().stream())
                .filter(one -> one.incarnation() == member.incarnation())
                .findFirst();
        if (listed.isEmpty()) {
            return;
        }
        boolean keepsLead = view.map(View::leader).equals(Optional.of(member.memberId())) && mayKeepLead(member, pod);
        Map<String, String> marked = new TreeMap<>(listed.get().metadata());
        marked.put(PodRun.TERMINATING, "true");
        int status = updateMember(
                group, member, keepsLead ? Map.of("metadata", marked) : Map.of("metadata", marked, "drained", true));
        // full metadata has no room for the mark, and then only a drain keeps shards away
        if (status == 400 && (!keepsLead || mirror.hasShards(group))) {
            updateMember(group, member, Map.of("drained", true));
        } else if (status == 409) {
            refused.put(pod.uid(), member.incarnation());
        }
    }

    private void report(GroupKey group, MirroredMember member, PodInfo pod) throws IOException, InterruptedException {
        boolean wantsDrain = pod.status().drained();
        DrainOwner owner = drainOwner(member, pod);
        if (wantsDrain && owner != DrainOwner.of(pod)) {
            // the pod's change causes the next check
            mirror.recordDrainOwner(pod, owner);
            return;
        }
        // an undo is sent even if the view shows no drain, because the view may be behind
        boolean undoes = !wantsDrain && owner == DrainOwner.OPERATOR;
        Map<String, Boolean> fields = new TreeMap<>();
        if (!pod.lead().checked() && (undoes || member.isReady() != pod.readyToLead())) {
            fields.put("ready", pod.readyToLead());
        }
        if (undoes || (wantsDrain && !member.isDrained())) {
            fields.put("drained", wantsDrain);
        }
        boolean isConfirmed = !fields.isEmpty() && updateMember(group, member, fields) == 200;
        mirror.recordDrainOwner(pod, undoes && isConfirmed ? DrainOwner.NONE : owner);
    }

    /** Decides who owns the drain that the member has, or is about to get. */
    private DrainOwner drainOwner(MirroredMember member, PodInfo pod) {
        DrainOwner recorded = DrainOwner.of(pod);
        if (!member.isDrained()) {
            return pod.status().drained() || recorded == DrainOwner.OPERATOR ? DrainOwner.OPERATOR : DrainOwner.NONE;
        }
        if (recorded != DrainOwner.NONE) {
            return recorded;
        }
        return wasDrainedByEarlierRelease(member, pod) ? DrainOwner.OPERATOR : DrainOwner.OTHER;
    }

    /**
     * Operators up to 0.4.0 recorded no owner, but reported a pod without a check as not ready when they drained it.
     * Without {@code lead: ready}, that identifies their drain even if the annotation was removed during the upgrade.
     */
    private boolean wasDrainedByEarlierRelease(MirroredMember member, PodInfo pod) {
        if (pod.lead().checked()) {
            return pod.status().drained();
        }
        return !member.isReady() && (pod.status().drained() || !(pod.leadsWhenReady() || seen.contains(pod.uid())));
    }

    /**
     * Sets these fields of the member, and returns the HTTP status. The incarnation may have left in the meantime: then
     * there is nothing to report.
     */
    private int updateMember(GroupKey group, MirroredMember member, Map<String, ?> fields)
            throws IOException, InterruptedException {
        String path = "/v1/namespaces/" + group.namespace() + "/groups/" + group.name() + "/members/"
                + member.memberId() + "?incarnation=" + member.incarnation();
        byte[] body = JSON.writeValueAsBytes(fields);
        int status = node.send(new Request("POST", path, Map.of(), body), answer -> {
            boolean over = answer.status() == 404
                    || ((answer.status() == 400 || answer.status() == 409) && fields.containsKey("metadata"))
                    || (answer.status() == 409 && !answer.code().equals("older-node"));
            if (answer.status() != 200 && !over) {
                throw new IOException(answer.described());
            }
            return answer.status();
        });
        LOG.debug("{} {}: {}, status {}", group, member.memberId(), fields, status);
        return status;
    }

    @Override
    public void close() {
        changed.close();
    }
}
