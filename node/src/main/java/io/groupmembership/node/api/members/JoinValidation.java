package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.InstanceIds;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.BatchJoinRequest;
import io.groupmembership.protocol.api.JoinRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Validates a request to join before it is proposed. Returns a joiner, or throws a problem that names the first invalid
 * field.
 *
 * <p>The heartbeat mode udp needs an agent, and an agent needs an instance: without one, a retry could not be told from
 * a second process.
 */
final class JoinValidation {

    private JoinValidation() {}

    static Joiner joiner(JoinRequest request) {
        String memberId = required("memberId", request.memberId());
        Names.memberIdProblem(memberId).ifPresent(phrase -> {
            throw Problems.invalidField("memberId", phrase);
        });
        String address = required("address", request.address());
        hostPort("address", address);
        HeartbeatMode mode = mode("heartbeat", request.heartbeat());
        String heartbeatAddress = heartbeatAddress("heartbeatAddress", mode, request.heartbeatAddress(), address);
        Optional<UUID> instance = instance("instance", request.instance());
        if (mode == HeartbeatMode.UDP && instance.isEmpty()) {
            throw Problems.invalidField("instance", "is required with the heartbeat mode udp");
        }
        if (isKept(request) && (mode == HeartbeatMode.UDP || instance.isPresent())) {
            throw Problems.invalidField("keep", "is only for members without an agent: an agent rejoins by itself");
        }
        Long replaces = request.replaces();
        if (replaces != null && replaces < 1) {
            throw Problems.invalidField("replaces", "must be an incarnation, 1 or more");
        }
        Map<String, String> metadata = MetadataValidation.check("metadata", request.metadata());
        MemberSpec spec = MemberSpec.of(memberId, address, mode, heartbeatAddress, instance, metadata);
        return new Joiner(
                withFitness(withReadiness(spec, request), request),
                replaces == null ? OptionalLong.empty() : OptionalLong.of(replaces));
    }

    private static MemberSpec withFitness(MemberSpec spec, JoinRequest request) {
        if (!Boolean.FALSE.equals(request.fit())) {
            return spec;
        }
        if (spec.mode() != HeartbeatMode.UDP) {
            throw Problems.invalidField("fit", "requires the heartbeat mode udp");
        }
        return spec.withStandbyCheck();
    }

    private static MemberSpec withReadiness(MemberSpec spec, JoinRequest request) {
        if (Boolean.TRUE.equals(request.standby())) {
            if (spec.mode() != HeartbeatMode.UDP) {
                throw Problems.invalidField("standby", "requires the heartbeat mode udp");
            }
            if (Boolean.TRUE.equals(request.ready())) {
                throw Problems.invalidField("ready", "can't be true for a standby, which joins as not ready");
            }
            return spec.standingBy();
        }
        if (!Boolean.FALSE.equals(request.ready())) {
            return spec;
        }
        if (isKept(request)) {
            throw Problems.invalidField("ready", "can't be false with keep: change the member after it has joined");
        }
        return spec.leadingWhenReady();
    }

    static boolean joinsAsNotReady(MemberSpec spec) {
        return spec.leadsWhenReady() || spec.standsBy();
    }

    static boolean isKept(JoinRequest request) {
        return Boolean.TRUE.equals(request.keep());
    }

    /** The joiners of a batch in order; problems name fields as in {@code members[3].address}. */
    static List<Joiner> joiners(BatchJoinRequest batch) {
        List<@Nullable JoinRequest> members = batch.members();
        if (members == null) {
            throw Problems.invalidField("members", "is required");
        }
        if (members.isEmpty() || members.size() > Limits.BATCH_MEMBERS) {
            throw Problems.invalidField(
                    "members", "must have 1 to " + Limits.BATCH_MEMBERS + " members, not " + members.size());
        }
        List<Joiner> joiners = new ArrayList<>(members.size());
        Set<String> memberIds = HashSet.newHashSet(members.size());
        for (int i = 0; i < members.size(); i++) {
            JoinRequest member = members.get(i);
            if (member == null) {
                throw Problems.invalidField("members[" + i + "]", "must not be null");
            }
            try {
                joiners.add(joiner(member));
            } catch (ProblemException e) {
                throw inBatch(i, e);
            }
            if (!memberIds.add(String.valueOf(member.memberId()))) {
                throw Problems.invalidField(
                        "members[" + i + "].memberId", "must be unique in a batch: " + member.memberId());
            }
        }
        return joiners;
    }

    /** Adds the member's index to the field name. Done only for a problem, because most batches have none. */
    private static ProblemException inBatch(int index, ProblemException e) {
        String field = String.valueOf(e.problem().field());
        String phrase = e.problem().detail().substring(field.length() + 1);
        return Problems.invalidField("members[" + index + "]." + field, phrase);
    }

    private static HeartbeatMode mode(String field, @Nullable String word) {
        return word == null
                ? HeartbeatMode.TCP
                : HeartbeatMode.ofWord(word)
                        .orElseThrow(() -> Problems.invalidField(field, "must be udp, tcp or http"));
    }

    private static String heartbeatAddress(
            String field, HeartbeatMode mode, @Nullable String heartbeatAddress, String address) {
        if (heartbeatAddress == null) {
            return address;
        }
        int slash = mode == HeartbeatMode.HTTP ? heartbeatAddress.indexOf('/') : -1;
        if (slash < 0) {
            hostPort(field, heartbeatAddress);
            return heartbeatAddress;
        }
        if (heartbeatAddress.length() > Limits.ADDRESS_CHARACTERS) {
            throw Problems.invalidField(field, "must have at most " + Limits.ADDRESS_CHARACTERS + " characters");
        }
        hostPort(field, heartbeatAddress.substring(0, slash));
        if (!heartbeatAddress.chars().skip(slash).allMatch(c -> c > ' ' && c <= '~' && c != '#')) {
            throw Problems.invalidField(field, "must have a path of printable ASCII");
        }
        return heartbeatAddress;
    }

    private static Optional<UUID> instance(String field, @Nullable String text) {
        if (text == null) {
            return Optional.empty();
        }
        return Optional.of(InstanceIds.parse(text).orElseThrow(() -> Problems.invalidField(field, "must be a UUID")));
    }

    private static void hostPort(String field, String text) {
        try {
            HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw Problems.invalidField(field, String.valueOf(e.getMessage()));
        }
    }

    private static String required(String field, @Nullable String value) {
        if (value == null) {
            throw Problems.invalidField(field, "is required");
        }
        return value;
    }
}
