package io.groupmembership.node.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.http.connection.IdleConnections.Connection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    /** The first letter of the name is the namespace. */
    private static Connection<String> connection(String name, long idleSeconds, long stalledSeconds) {
        return new Connection<>(
                name,
                name.substring(0, 1),
                TimeUnit.SECONDS.toNanos(idleSeconds),
                TimeUnit.SECONDS.toNanos(stalledSeconds));
    }

    @Test
    void theNamespaceWithTheMostLosesItsLongestIdleConnection() {
        assertThat(IdleConnections.toClose(
                        List.of(connection("a1", 99, 0), connection("b1", 2, 0), connection("b2", 3, 0))))
                .containsExactly("b2");
    }

    @Test
    void itAlsoLosesAConnectionThatItHasStoppedReading() {
        assertThat(IdleConnections.toClose(
                        List.of(connection("a1", 99, 0), connection("b1", 0, 0), connection("b2", 0, 3))))
                .containsExactly("b2");
    }

    @Test
    void otherNamespacesLoseOnlyIdleConnections() {
        List<Connection<String>> busy =
                List.of(connection("a1", 0, 9), connection("c1", 2, 0), connection("b1", 0, 0), connection("b2", 1, 2));

        assertThat(IdleConnections.toClose(busy)).containsExactly("c1");
    }
}
