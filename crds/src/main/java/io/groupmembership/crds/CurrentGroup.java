package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who is in a group and who is not. A status has this only while the operator can read the nodes.
 *
 * @param shards how many shards have an owner, as in 255/256; absent without shards, or if that is unknown
 * @param names the first members, for people
 * @param roster at most {@value #MAX_LISTED} members: the leader, those in trouble, and then the others in join order
 * @param moreMembers how many are not in the roster; absent if it has all
 * @param podsOut at most {@value #MAX_LISTED} labelled pods that are not members, the oldest first
 * @param morePodsOut how many are not in that list; absent if it has all
 * @param reason the main problem with its work, in one word; absent if it has none
 * @param since when that problem began
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record CurrentGroup(
        int members,
        @Nullable String leader,
        @Nullable String shards,
        @Nullable String names,
        List<MemberStatus> roster,
        @Nullable Integer moreMembers,
        List<PodOut> podsOut,
        @Nullable Integer morePodsOut,
        @Nullable String reason,

        @JsonFormat(shape = JsonFormat.Shape.STRING) @Nullable Instant since) {
    public static final int MAX_LISTED = 50;

    public CurrentGroup(
            int members,
            @Nullable String leader,
            @Nullable String shards,
            @Nullable String names,
            @Nullable List<MemberStatus> roster,
            @Nullable Integer moreMembers,
            @Nullable List<PodOut> podsOut,
            @Nullable Integer morePodsOut,
            @Nullable String reason,
            @Nullable Instant since) {
        this.members = members;
        this.leader = leader;
        this.shards = shards;
        this.names = names;
        this.roster = roster == null ? List.of() : List.copyOf(roster);
        this.moreMembers = moreMembers;
        this.podsOut = podsOut == null ? List.of() : List.copyOf(podsOut);
        this.morePodsOut = morePodsOut;
        this.reason = reason;
        this.since = since;
    }

    public CurrentGroup withoutLists() {
        return new CurrentGroup(
                members, leader, shards, names, List.of(), moreMembers, List.of(), morePodsOut, reason, since);
    }

    /**
     * One member.
     *
     * @param state leading, standing by, serving, not ready, drained, silent or unavailable
     * @param machine the node of Kubernetes that runs its pod
     * @param address its pod's IP address, or else the address that it joined with
     * @param createdAt when its pod was created
     * @param shards how many it owns; absent if the group has none
     * @param token its fencing token, if it is the leader
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record MemberStatus(
            String name,
            String state,
            @Nullable String machine,
            @Nullable String address,

            @JsonFormat(shape = JsonFormat.Shape.STRING) @Nullable Instant createdAt,

            @Nullable Integer shards,
            @Nullable Long token) {}

    /**
     * A labelled pod that is not a member.
     *
     * @param reason one word, for programs
     * @param message why, and what to do
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record PodOut(String name, String reason, String message) {}
}
