package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoServerTest {
    @Test
    void gmUpIsSuggestedOnlyForNodesOnThisMachine() {
        assertThat(ApiErrors.noServer(List.of(URI.create("http://127.0.0.1:7701")))
                        .line())
                .endsWith("gm up");
        assertThat(ApiErrors.noServer(List.of(URI.create("http://gm-1.example:7700")))
                        .line())
                .endsWith("that their ports are open");
    }
}
