package io.groupmembership.sidecar.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeartbeatEndpointTest {
    @Test
    void theSocketIsBoundWhereTheOptionsWantIt() throws IOException {
        List<HostPort> nodes = List.of(new HostPort("no-such-host.invalid", 1), new HostPort("127.0.0.1", 7701));

        HeartbeatEndpoint toward =
                HeartbeatEndpoint.choose(Optional.empty(), Optional.empty(), Optional.empty(), nodes);
        assertThat(toward.advertised(4711)).isEqualTo("127.0.0.1:4711");
        assertThat(toward.bind().getPort()).isZero();

        HeartbeatEndpoint beside = HeartbeatEndpoint.choose(
                Optional.empty(), Optional.empty(), Optional.of(HostPort.parse("[::1]:7000")), nodes);
        assertThat(beside.advertised(4711)).isEqualTo("[::1]:4711");

        HeartbeatEndpoint translated = HeartbeatEndpoint.choose(
                Optional.of(HostPort.parse("192.0.2.1:7118")), Optional.empty(), Optional.empty(), nodes);
        assertThat(translated.advertised(7118)).isEqualTo("192.0.2.1:7118");
        assertThat(translated.bind().getAddress().isAnyLocalAddress()).isTrue();
        assertThat(translated.bind().getPort()).isEqualTo(7118);
    }

    @Test
    void anAgentListensOnOneAddressAndAnnouncesAnother() throws IOException {
        Optional<HostPort> everywhere = Optional.of(new HostPort("0.0.0.0", 7118));
        List<HostPort> nodes = List.of(new HostPort("127.0.0.1", 7701));

        HeartbeatEndpoint published = HeartbeatEndpoint.choose(
                Optional.of(HostPort.parse("192.0.2.1:17118")), everywhere, Optional.empty(), nodes);
        assertThat(published.bind().getPort()).isEqualTo(7118);
        assertThat(published.advertised(7118)).isEqualTo("192.0.2.1:17118");

        HeartbeatEndpoint fixedPort = HeartbeatEndpoint.choose(Optional.empty(), everywhere, Optional.empty(), nodes);
        assertThat(fixedPort.bind().getAddress().isAnyLocalAddress()).isTrue();
        assertThat(fixedPort.advertised(7118)).isEqualTo("127.0.0.1:7118");
    }
}
