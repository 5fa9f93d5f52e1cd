package io.groupmembership.node.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.peers.LogPosition.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a leader for a minute of virtual time. A DOWN follower answers nothing, and a MUTE one only heartbeats. A SMALL one is idle, and gets no padded question. */
class BlockedLeaderDetectorTest {
    private static final long STEP_NANOS = StallDetector.PERIOD.toNanos();

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all is well                       | true  | IDLE IDLE             | 1 | never
            entries do not arrive             | false | IDLE IDLE             | 1 | 2 s
            questions do not arrive either    | false | MUTE MUTE             | 1 | 3 s
            the leader lacks processor time   | false | IDLE IDLE             | 4 | 8 s
            slow disks or large entries       | false | BUSY BUSY             | 1 | never
            one follower is slow              | false | IDLE BUSY             | 1 | never
            the others are no majority        | false | IDLE DOWN             | 1 | never
            the last leader was no better     | false | IDLE STEPPED_DOWN     | 1 | never
            two nodes                         | false | IDLE                  | 1 | never
            three of five can do better       | false | IDLE IDLE IDLE DOWN   | 1 | 2 s
            two of five can not               | false | IDLE IDLE BUSY DOWN   | 1 | never
            forwarded writes do not arrive    | true  | UNANSWERED UNANSWERED | 1 | 5 s
            only small packets are needed     | true  | SMALL SMALL           | 1 | never
            one forwarded write is large      | true  | UNANSWERED SMALL      | 1 | 8 s
            the link of one follower is bad   | true  | UNANSWERED IDLE       | 1 | never
            """)
    void aLeaderStepsDownOnlyIfTheOthersCanDoBetter(
            String name, boolean commits, String followers, int factor, String expected) {
        assertThat(stepsDownAfter(commits, List.of(followers.split(" ")), factor))
                .as(name)
                .isEqualTo(expected);
    }

    private static String stepsDownAfter(boolean commits, List<String> followers, int factor) {
        BlockedLeaderDetector detector = new BlockedLeaderDetector();
        // the stall began under the previous leader, and that time must not count
        long stalledNanos = commits ? 0 : Duration.ofHours(1).toNanos();
        for (int step = 1; step < 600; step++) {
            List<String> answering = new ArrayList<>();
            for (int i = 0; i < followers.size(); i++) {
                if (!followers.get(i).equals("DOWN")) {
                    answering.add("node-" + i);
                    String state = followers.get(i).replace("SMALL", detector.needsPadding() ? "MUTE" : "IDLE");
                    if (step % 10 == 1 && !state.equals("MUTE")) {
                        detector.onReport("node-" + i, Condition.valueOf(state));
                    }
                }
            }
            if (detector.check(STEP_NANOS, stalledNanos, answering, followers.size() + 1, factor)
                    .isPresent()) {
                return step / 10 + " s";
            }
        }
        return "never";
    }
}
