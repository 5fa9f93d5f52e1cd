package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ExpiringCacheTest {
    private static final Duration LIFE = Duration.ofSeconds(10);

    private long now;
    private final AtomicInteger asked = new AtomicInteger();
    private final ExpiringCache<String, Boolean> cache = new ExpiringCache<>(3, good -> good, good -> LIFE, () -> now);

    @Test
    void aQuestionThatIsBeingAskedIsNotAskedAgain() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();

        CompletableFuture<Boolean> one = cache.get("a", () -> count(answer));
        CompletableFuture<Boolean> other = cache.get("a", () -> count(answer));
        answer.complete(true);

        assertThat(one.join()).isTrue();
        assertThat(other.join()).isTrue();
        assertThat(asked).hasValue(1);
    }

    @Test
    void anAnswerHoldsForItsLifeOnly() {
        ask("a", false);
        now = LIFE.toNanos() - 1;
        ask("a", false);
        assertThat(asked).hasValue(1);

        now = LIFE.toNanos();
        ask("a", false);
        assertThat(asked).hasValue(2);
    }

    @Test
    void negativeAnswersDoNotEvictPositiveOnes() {
        ask("good", true);
        for (int i = 0; i < 100; i++) {
            ask("nonsense " + i, false);
        }
        int before = asked.get();

        ask("good", true);

        assertThat(asked).hasValue(before);
        assertThat(cache.size()).isLessThanOrEqualTo(6);
    }

    @Test
    void aBucketFillsAtItsRate() {
        RateLimiter buckets = new RateLimiter(10, () -> now);
        for (int i = 0; i < 20; i++) {
            assertThat(buckets.tryAcquire("a")).isTrue();
        }
        assertThat(buckets.tryAcquire("a")).isFalse();
        assertThat(buckets.tryAcquire("b")).isTrue();

        now = Duration.ofMillis(100).toNanos();
        assertThat(buckets.tryAcquire("a")).isTrue();
        assertThat(buckets.tryAcquire("a")).isFalse();
    }

    @Test
    void bucketsAreBounded() {
        RateLimiter buckets = new RateLimiter(10, () -> now);
        for (int i = 0; i < RateLimiter.MAX_KEYS + 10; i++) {
            assertThat(buckets.tryAcquire("a" + i)).isTrue();
        }

        assertThat(buckets.size()).isEqualTo(RateLimiter.MAX_KEYS);
    }

    private void ask(String key, boolean answer) {
        assertThat(cache.get(key, () -> count(CompletableFuture.completedFuture(answer)))
                        .join())
                .isEqualTo(answer);
    }

    private CompletableFuture<Boolean> count(CompletableFuture<Boolean> answer) {
        asked.incrementAndGet();
        return answer;
    }
}
