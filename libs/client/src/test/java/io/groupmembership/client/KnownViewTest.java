package io.groupmembership.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.api.ViewChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KnownViewTest {
    private final KnownView known = new KnownView();

    private static Member member(String id, long incarnation, Map<String, String> metadata) {
        return new Member(id, "127.0.0.1:9", incarnation, "node-1", true, metadata);
    }

    private static ViewChange change(long view, List<Member> joined, List<ViewChange.Left> left, List<Member> amended) {
        return new ViewChange("default", "g", view, "b", joined, left, amended, null);
    }

    @Test
    void changesAddUpToTheViewAfterThem() throws IOException {
        known.replace(new View("default", "g", 3, "a", List.of(member("a", 1, Map.of()), member("b", 2, Map.of()))));
        known.reached("3");

        assertThat(known.change(change(
                        4,
                        List.of(member("c", 5, Map.of())),
                        List.of(new ViewChange.Left("a", 1, "crashed")),
                        List.of(member("b", 2, Map.of("zone", "eu-1"))))))
                .isTrue();
        assertThat(known.change(change(4, List.of(member("d", 6, Map.of())), List.of(), List.of())))
                .as("it came before")
                .isFalse();

        assertThat(known.view())
                .isEqualTo(new View(
                        "default",
                        "g",
                        4,
                        "b",
                        List.of(member("b", 2, Map.of("zone", "eu-1")), member("c", 5, Map.of()))));
    }

    @Test
    void afterAGapTheStreamBeginsAnew() {
        known.replace(new View("default", "g", 3, "a", List.of()));
        known.reached("3");
        assertThat(known.position()).contains("3");

        assertThatThrownBy(() -> known.change(change(5, List.of(), List.of(), List.of())))
                .isInstanceOf(IOException.class);
        assertThat(known.position()).isEmpty();
    }
}
