package io.groupmembership.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.protocol.dns.RememberedName.Answer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RememberedNameTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final AtomicInteger lookups = new AtomicInteger();
    private volatile CompletableFuture<List<InetAddress>> dns = new CompletableFuture<>();
    private final RememberedName name = new RememberedName("node.test", () -> {
        lookups.incrementAndGet();
        return dns.get(1, TimeUnit.MINUTES);
    });

    private static List<InetAddress> address(int last) throws UnknownHostException {
        return List.of(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last}));
    }

    @Test
    void theLatestAnswerIsUsedWhileLookupsFail() throws Exception {
        dns.complete(address(1));
        assertThat(name.resolve(LONG, false)).isEqualTo(new Answer(address(1), false));
        dns = CompletableFuture.completedFuture(address(2));
        assertThat(name.resolve(LONG, true)).isEqualTo(new Answer(address(2), false));

        dns = CompletableFuture.failedFuture(new UnknownHostException("refused"));

        assertThat(name.resolve(LONG, false)).isEqualTo(new Answer(address(2), true));
        assertThatThrownBy(() -> name.resolve(LONG, true)).hasMessageContaining("refused");
        assertThat(name.isFailing()).isTrue();
    }

    @Test
    void aHangingLookupIsNotRepeatedAndItsLateAnswerWins() throws Exception {
        dns.complete(address(1));
        name.resolve(LONG, false);
        dns = new CompletableFuture<>();

        for (int i = 0; i < 1_000; i++) {
            assertThat(name.resolve(LONG, false)).isEqualTo(new Answer(address(1), true));
        }
        assertThat(lookups).hasValueLessThanOrEqualTo(2);

        dns.complete(address(2));
        name.resolve(LONG, true);
        assertThat(name.resolve(LONG, false).addresses()).isEqualTo(address(2));
    }

    @Test
    void theFirstLookupHasATimeout() {
        assertThatThrownBy(() -> name.resolve(Duration.ofMillis(10), false))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("node.test: DNS does not answer");
        dns.cancel(false);
    }
}
