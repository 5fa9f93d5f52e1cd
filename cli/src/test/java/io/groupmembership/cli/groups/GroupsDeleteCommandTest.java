package io.groupmembership.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import org.junit.jupiter.api.Test;

final class GroupsDeleteCommandTest {
    @Test
    void itDeletesTheGroupOfTheNamespaceUnderAKey() {
        try (CannedServer server = CannedServer.json(204, "")) {
            GmRun run = GmRun.of(server.url(), "groups", "delete", "web", "-n", "shop");

            assertThat(run).isEqualTo(new GmRun(ExitCode.OK, "web: deleted\n", ""));
            assertThat(server.seen()).singleElement().satisfies(seen -> {
                assertThat(seen.method() + " " + seen.uri()).isEqualTo("DELETE /v1/namespaces/shop/groups/web");
                assertThat(seen.idempotencyKey()).isNotEmpty();
            });
        }
    }

    @Test
    void aNamespaceBeforeTheSubcommandDeletesNothing() {
        try (CannedServer server = CannedServer.json(204, "")) {
            GmRun run = GmRun.of(server.url(), "groups", "-n", "shop", "delete", "web");

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(server.seen()).isEmpty();
        }
    }
}
