package io.groupmembership.operator.group.follow;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.groupmembership.operator.group.follow.MirroredMember.LeadStatus;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.PodRun;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of events, {@link io.groupmembership.protocol.api.View} and {@link
 * io.groupmembership.protocol.api.ViewChange} in JSON, token by token. Ignores unknown fields. Rejects invalid names,
 * because they become names of Kubernetes objects.
 */
final class ViewReader {
    /** The metadata key with the UID of the member's pod. */
    static final String POD_UID = "kubernetes.io/pod-uid";

    private static final int MAX_TEXT_LENGTH = 16 * 1024;
    private static final int MAX_DEPTH = 16;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(MAX_TEXT_LENGTH)
                    .maxNameLength(MAX_TEXT_LENGTH)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build();

    private final int maxMembers;

    ViewReader(int maxMembers) {
        this.maxMembers = maxMembers;
    }

    /**
     * Reads one line of data.
     *
     * @return the event, without an id; null if a follower does not need its type
     */
    @Nullable WatchEvent read(String type, InputStream line) throws IOException {
        boolean whole = type.equals("snapshot") || type.equals("reset");
        if (!whole && !type.equals("view")) {
            return null;
        }
        String namespace = "";
        String group = "";
        long view = -1;
        PackedMemberList members = new PackedMemberList();
        List<MirroredMember> joined = new ArrayList<>();
        List<Departure> left = new ArrayList<>();
        List<MirroredMember> amended = new ArrayList<>();
        try (JsonParser json = FACTORY.createParser(line)) {
            expect(json.nextToken(), JsonToken.START_OBJECT);
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                JsonToken value = json.nextToken();
                switch (field) {
                    case "namespace" -> namespace = json.getText();
                    case "group" -> group = json.getText();
                    case "view" -> view = json.getLongValue();
                    case "members" -> {
                        expect(value, JsonToken.START_ARRAY);
                        while (json.nextToken() != JsonToken.END_ARRAY) {
                            if (members.size() >= maxMembers) {
                                throw new IOException("a view has more than " + maxMembers + " members");
                            }
                            MirroredMember member = member(json);
                            if (!members.add(member)) {
                                throw new IOException("the view of " + namespace + "/" + group
                                        + " is not in join order at " + member.memberId());
                            }
                        }
                    }
                    case "joined" -> readMembers(json, value, joined);
                    case "amended" -> readMembers(json, value, amended);
                    case "left" -> {
                        expect(value, JsonToken.START_ARRAY);
                        while (json.nextToken() != JsonToken.END_ARRAY) {
                            left.add(departure(json));
                        }
                    }
                    default -> json.skipChildren();
                }
            }
        }
        check(namespace, group, view);
        GroupKey key = new GroupKey(namespace, group);
        if (whole) {
            members.trim();
            return new WatchEvent.FullView(key, view, members, OptionalLong.empty());
        }
        return new WatchEvent.Change(
                key, view, List.copyOf(joined), List.copyOf(left), List.copyOf(amended), OptionalLong.empty());
    }

    private void readMembers(JsonParser json, JsonToken first, List<MirroredMember> members) throws IOException {
        expect(first, JsonToken.START_ARRAY);
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (members.size() >= maxMembers) {
                throw new IOException("a change has more than " + maxMembers + " members");
            }
            members.add(member(json));
        }
    }

    private static MirroredMember member(JsonParser json) throws IOException {
        String memberId = "";
        long incarnation = -1;
        Optional<UUID> podUid = Optional.empty();
        long run = 0;
        boolean drained = false;
        boolean ready = true;
        long leadOrder = -1;
        boolean standby = false;
        boolean fit = true;
        String address = "";
        expect(json.currentToken(), JsonToken.START_OBJECT);
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            JsonToken value = json.nextToken();
            switch (field) {
                case "memberId" -> memberId = json.getText();
                case "incarnation" -> incarnation = json.getLongValue();
                case "address" -> address = json.getText();
                case "standby" -> standby = json.getBooleanValue();
                case "fit" -> fit = json.getBooleanValue();
                case "drained" -> drained = json.getBooleanValue();
                case "ready" -> ready = json.getBooleanValue();
                case "leadOrder" -> leadOrder = json.getLongValue();
                case "metadata" -> {
                    expect(value, JsonToken.START_OBJECT);
                    while (json.nextToken() == JsonToken.FIELD_NAME) {
                        String key = json.currentName();
                        json.nextToken();
                        if (key.equals(POD_UID)) {
                            podUid = uid(json.getText());
                        } else if (key.equals(PodRun.METADATA)) {
                            run = MirroredMember.fingerprint(json.getText());
                        } else {
                            json.skipChildren();
                        }
                    }
                }
                default -> json.skipChildren();
            }
        }
        checkMember(memberId, incarnation);
        boolean isDefault = leadOrder < 0 && !standby;
        return new MirroredMember(
                memberId,
                incarnation,
                podUid,
                run,
                run == 0 && address.length() <= Limits.ADDRESS_CHARACTERS ? address : "",
                isDefault
                        ? null
                        : new LeadStatus(drained, ready, leadOrder < 0 ? incarnation : leadOrder, standby, fit));
    }

    private static Departure departure(JsonParser json) throws IOException {
        String memberId = "";
        long incarnation = -1;
        String reason = "";
        expect(json.currentToken(), JsonToken.START_OBJECT);
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "memberId" -> memberId = json.getText();
                case "incarnation" -> incarnation = json.getLongValue();
                case "reason" -> reason = json.getText();
                default -> json.skipChildren();
            }
        }
        checkMember(memberId, incarnation);
        return new Departure(memberId, incarnation, reason);
    }

    private static void checkMember(String memberId, long incarnation) throws IOException {
        if (incarnation < 0 || Names.memberIdProblem(memberId).isPresent()) {
            throw new IOException("an event has a member without a valid id or incarnation");
        }
    }

    /** Ignores invalid UIDs, because any process can set this metadata. */
    private static Optional<UUID> uid(String text) {
        try {
            UUID uid = UUID.fromString(text);
            return uid.toString().equals(text) ? Optional.of(uid) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void check(String namespace, String group, long view) throws IOException {
        if (view < 0
                || Names.namespaceProblem(namespace).isPresent()
                || Names.groupProblem(group).isPresent()) {
            throw new IOException("an event has no valid namespace, group and view");
        }
    }

    private static void expect(@Nullable JsonToken found, JsonToken wanted) throws IOException {
        if (found != wanted) {
            throw new IOException("an event has " + found + " instead of " + wanted);
        }
    }
}
