package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SecondRightTest {
    @Test
    void onlyAPodOfTheNamespaceNeedsNoRightForTheGroup() {
        assertThat(neededByAPodOf("shop", "PUT", "/groups/jobs/if-leader/7/kv/a"))
                .isEmpty();
        assertThat(neededByAPodOf("bank", "PUT", "/groups/jobs/if-leader/7/kv/a"))
                .contains(new Attributes("get", "groups", "shop", "jobs"));
    }

    @Test
    void aPodNeedsTheRightToGetTheValuesOfAList() {
        assertThat(neededByAPodOf("shop", "GET", "/kv")).contains(new Attributes("get", "keys", "shop", ""));
    }

    private static Optional<Attributes> neededByAPodOf(String namespace, String method, String path) {
        Caller caller = new Caller(
                Caller.Proof.TOKEN, "user", "", Set.of(), Optional.of(new Pods.Pod(namespace, "pod-1", "uid-1")));
        Operations.Match match = Operations.OF_CLIENTS
                .match(method, "/v1/namespaces/shop" + path)
                .orElseThrow();
        return SecondRight.of(caller, match, match.operation().attributes(match.parameters(), false), "values"::equals);
    }
}
