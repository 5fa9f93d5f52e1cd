package io.groupmembership.cli.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupCacheTest {
    private static final Endpoints WEB = Endpoints.of(
            new View("default", "web", 1, "a", List.of(new Member("a", "10.0.0.1:80", 1, "node-1", true, Map.of()))));
    private static final Duration STALE = Duration.ofMinutes(5);

    private final List<Runnable> hanging = new ArrayList<>();
    private GroupLookup atNodes = new GroupLookup.Found(WEB);
    private boolean nodesHang;
    private int reads;
    private long nowNanos;

    private final GroupCache cache = new GroupCache(
            (_, group) -> {
                reads++;
                return group.equals("web") ? atNodes : new GroupLookup.NoSuchGroup();
            },
            Duration.ofMillis(1),
            STALE,
            () -> nowNanos,
            read -> {
                if (nodesHang) {
                    hanging.add(read);
                } else {
                    read.run();
                }
            });

    private GroupLookup webAfter(Duration time) {
        nowNanos += time.toNanos();
        return cache.find("default", "web");
    }

    @Test
    void queriesInQuickSuccessionShareARead() {
        webAfter(Duration.ZERO);
        atNodes = new GroupLookup.NoSuchGroup();

        assertThat(webAfter(GroupCache.FRESH.dividedBy(2))).isEqualTo(new GroupLookup.Found(WEB));
        assertThat(webAfter(GroupCache.FRESH)).isEqualTo(atNodes);
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void withoutNodesTheMembersAreServedForALimitedTimeButNoLeader() {
        webAfter(Duration.ZERO);
        atNodes = new GroupLookup.Unknown();

        assertThat(webAfter(GroupCache.FRESH)).isEqualTo(new GroupLookup.Stale(WEB));
        assertThat(webAfter(STALE)).isEqualTo(new GroupLookup.Unknown());
        atNodes = new GroupLookup.Found(WEB);
        assertThat(webAfter(GroupCache.FRESH)).isEqualTo(atNodes);
    }

    @Test
    void aReadThatHangsGivesNoLeaderAndIsNotStartedTwice() {
        webAfter(Duration.ZERO);
        nodesHang = true;

        assertThat(webAfter(GroupCache.FRESH)).isEqualTo(new GroupLookup.Stale(WEB));
        webAfter(GroupCache.FRESH);
        assertThat(hanging).hasSize(1);
    }

    @Test
    void aFloodOfUnknownNamesNeitherPushesOutNorBlocksAKnownGroup() {
        webAfter(Duration.ZERO);
        nodesHang = true;
        for (int i = 0; i < 20_000; i++) {
            cache.find("default", "typo-" + i);
        }
        assertThat(hanging).hasSize(GroupCache.MAX_NEW_READS);

        nodesHang = false;

        assertThat(webAfter(GroupCache.FRESH)).isEqualTo(new GroupLookup.Found(WEB));
    }
}
