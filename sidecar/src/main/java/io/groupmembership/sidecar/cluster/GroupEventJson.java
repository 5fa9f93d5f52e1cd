package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.sidecar.rules.membership.GroupEvent;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads the parts of a group's event that matter to one member. */
public final class GroupEventJson {
    private GroupEventJson() {}

    /**
     * Reads a View or a ViewChange as a stream, without storing other members.
     *
     * @throws IOException if it is neither
     */
    public static GroupEvent read(InputStream data, String memberId, long incarnation) throws IOException {
        boolean full = false;
        long view = -1;
        String leader = null;
        long listed = 0;
        String leftReason = null;
        Entry own = null;
        try (JsonParser json = ClusterJson.parser(data)) {
            ClusterJson.expect(json.nextToken() == JsonToken.START_OBJECT);
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                JsonToken value = json.nextToken();
                if (field.equals("view") && value == JsonToken.VALUE_NUMBER_INT) {
                    view = json.getLongValue();
                } else if (field.equals("leader")) {
                    leader = value == JsonToken.VALUE_STRING ? json.getText() : null;
                } else if ((field.equals("members") || field.equals("joined")) && value == JsonToken.START_ARRAY) {
                    full |= field.equals("members");
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        Entry entry = Entry.read(json);
                        listed = memberId.equals(entry.memberId) ? entry.incarnation : listed;
                        own = entry.is(memberId, incarnation) ? entry : own;
                    }
                } else if (field.equals("amended") && value == JsonToken.START_ARRAY) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        Entry entry = Entry.read(json);
                        own = entry.is(memberId, incarnation) ? entry : own;
                    }
                } else if (field.equals("left") && value == JsonToken.START_ARRAY) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        Entry entry = Entry.read(json);
                        leftReason = entry.is(memberId, incarnation) ? entry.reason : leftReason;
                    }
                } else {
                    json.skipChildren();
                }
            }
            ClusterJson.expect(json.currentToken() == JsonToken.END_OBJECT && view >= 0);
        }
        return new GroupEvent(
                full,
                view,
                leader,
                listed,
                leftReason,
                own == null ? null : own.toMemberEntry(),
                own != null && own.boundToRun);
    }

    /** One element of members, joined, left or amended. */
    private record Entry(
            @Nullable String memberId,
            long incarnation,
            String reason,
            boolean drained,
            boolean ready,
            long leadOrder,
            boolean boundToRun) {
        boolean is(String id, long own) {
            return id.equals(memberId) && incarnation == own;
        }

        GroupEvent.MemberEntry toMemberEntry() {
            return new GroupEvent.MemberEntry(drained, ready, leadOrder < 0 ? incarnation : leadOrder);
        }

        static Entry read(JsonParser json) throws IOException {
            String memberId = null;
            long incarnation = 0;
            String reason = "";
            boolean drained = false;
            boolean ready = true;
            long leadOrder = -1;
            boolean boundToRun = false;
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                JsonToken value = json.nextToken();
                switch (field) {
                    case "memberId" -> memberId = ClusterJson.text(json);
                    case "incarnation" -> incarnation = ClusterJson.number(json);
                    case "reason" -> reason = ClusterJson.text(json);
                    case "drained" -> drained = value == JsonToken.VALUE_TRUE;
                    case "ready" -> ready = value != JsonToken.VALUE_FALSE;
                    case "leadOrder" -> leadOrder = ClusterJson.number(json);
                    case "metadata" -> boundToRun = value == JsonToken.START_OBJECT && hasRun(json);
                    default -> json.skipChildren();
                }
            }
            return new Entry(memberId, incarnation, reason, drained, ready, leadOrder, boundToRun);
        }

        private static boolean hasRun(JsonParser json) throws IOException {
            boolean found = false;
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                found |= json.currentName().equals(PodRun.METADATA);
                json.nextToken();
                json.skipChildren();
            }
            return found;
        }
    }
}
