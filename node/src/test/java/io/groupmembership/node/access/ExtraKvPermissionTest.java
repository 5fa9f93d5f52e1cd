package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExtraKvPermissionTest {
    @Test
    void onlyAPodOfTheNamespaceNeedsNoRightForTheGroup() {
        assertThat(neededByAPodOf("shop", "PUT", "/groups/jobs/if-leader/7/kv/a"))
                .isEmpty();
        assertThat(neededByAPodOf("bank", "PUT", "/groups/jobs/if-leader/7/kv/a"))
                .contains(new ResourceAttributes("get", "groups", "shop", "jobs"));
    }

    @Test
    void aPodNeedsTheRightToGetTheValuesOfAList() {
        assertThat(neededByAPodOf("shop", "GET", "/kv")).contains(new ResourceAttributes("get", "keys", "shop", ""));
    }

    private static Optional<ResourceAttributes> neededByAPodOf(String namespace, String method, String path) {
        Caller caller = new Caller(
                Caller.CredentialType.TOKEN,
                "user",
                "",
                Set.of(),
                Optional.of(new PodSource.PodIdentity(namespace, "pod-1", "uid-1")));
        Operations.Match match = Operations.CLIENT_PORT
                .match(method, "/v1/namespaces/shop" + path)
                .orElseThrow();
        return ExtraKvPermission.of(
                caller, match, match.operation().attributes(match.parameters(), _ -> false), "values"::equals);
    }
}
