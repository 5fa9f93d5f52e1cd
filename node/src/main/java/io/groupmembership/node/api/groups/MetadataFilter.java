package io.groupmembership.node.api.groups;

import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Selects members by their metadata, for the query parameter {@code metadata}. A member matches if it has an entry for
 * each term: {@code zone:eu-1} is the key and its value, {@code zone} the key alone.
 *
 * <p>Keys may contain colons, so a term is compared with each entry as a whole and never split.
 *
 * @param terms sorted and distinct, so that equal selections are equal; an empty list selects every member
 */
public record MetadataFilter(List<String> terms) {
    public static final String PARAMETER = "metadata";

    public static final MetadataFilter EVERYONE = new MetadataFilter(List.of());

    /** The filter of a request. Throws a problem that names the parameter if a term can't match any member. */
    public static MetadataFilter of(RoutingContext http) {
        List<String> terms = http.queryParams().getAll(PARAMETER);
        if (terms.isEmpty()) {
            return EVERYONE;
        }
        terms.forEach(MetadataFilter::check);
        return new MetadataFilter(terms.stream().distinct().sorted().toList());
    }

    private static void check(String term) {
        int colon = term.indexOf(':');
        String key = colon < 0 ? term : term.substring(0, colon);
        if (key.isEmpty() || !key.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw Problems.invalidParameter(
                    PARAMETER, "must be KEY:VALUE or KEY, with a key of printable ASCII without spaces");
        }
    }

    public boolean selectsEveryone() {
        return terms.isEmpty();
    }

    /** The members that match, in the same order. */
    public List<Member> select(List<Member> members) {
        return selectsEveryone()
                ? members
                : members.stream().filter(this::matches).toList();
    }

    /**
     * The change as a watcher of the selected members sees it. The leader is still the group's. To that watcher, a
     * member whose new metadata no longer matches has left.
     */
    public ViewChange select(ViewChange change) {
        List<ViewChange.Left> left = Stream.concat(
                        change.left().stream().filter(one -> matches(one.member())),
                        change.amended().stream()
                                .filter(member -> !matches(member))
                                .map(member -> new ViewChange.Left(member, LeaveReason.LEFT)))
                .toList();
        return new ViewChange(
                change.position(),
                change.group(),
                change.view(),
                change.leader(),
                select(change.joined()),
                left,
                select(change.amended()),
                change.details());
    }

    private boolean matches(Member member) {
        Map<String, String> metadata = member.spec().metadata();
        return terms.stream()
                .allMatch(term -> metadata.entrySet().stream()
                        .anyMatch(entry -> matches(term, entry.getKey(), entry.getValue())));
    }

    private static boolean matches(String term, String key, String value) {
        return term.equals(key) || term.equals(key + ":" + value);
    }
}
