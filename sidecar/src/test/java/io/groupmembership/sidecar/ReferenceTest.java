package io.groupmembership.sidecar;

import io.groupmembership.testing.ReferencePage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReferenceTest {
    @Test
    void theReferenceHasEveryOption() throws IOException {
        ReferencePage page = new ReferencePage("Options of the agent", """
                This is `gm join --help`, with each option's environment variable on the right. [The agent](../agent.md)
                and [its command and check](../commands.md) explain them.
                """);

        page.code(Flags.HELP);

        page.check(Path.of("../docs/reference/agent-options.md"));
    }
}
