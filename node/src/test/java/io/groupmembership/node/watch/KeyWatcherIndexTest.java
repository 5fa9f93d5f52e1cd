package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.state.KeyWatchCursor.Selection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyWatcherIndexTest {
    @Test
    void itFindsExactlyTheWatchersWhoseSelectionIncludesTheKey() {
        SplittableRandom random = new SplittableRandom(1);
        KeyWatcherIndex<Selection> index = new KeyWatcherIndex<>();
        Set<Selection> all = new HashSet<>();
        for (int turn = 0; turn < 2_000; turn++) {
            Selection selection = new Selection(key(random), random.nextBoolean());
            if (all.add(selection)) {
                index.add(selection, selection);
            } else {
                all.remove(selection);
                index.remove(selection, selection);
            }
            String key = key(random);
            List<Selection> found = new ArrayList<>();

            index.forEachOf(key, found::add);

            assertThat(found)
                    .containsExactlyInAnyOrderElementsOf(
                            all.stream().filter(one -> one.includes(key)).toList());
        }
    }

    private static String key(SplittableRandom random) {
        return Integer.toString(random.nextInt(1 << random.nextInt(8)), 3);
    }
}
