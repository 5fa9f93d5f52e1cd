package io.groupmembership.operator.group.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.HalfAnswerServer;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.node.NodeHttpClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class StreamHealthRequestTest {
    /** The thread that asks also guards the stream, so it must never wait for good. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void halfAnAnswerCountsAsUnanswered() throws Exception {
        try (HalfAnswerServer node = new HalfAnswerServer("{\"nodes\":[]}");
                NodeHttpClient http = NodeHttpClient.plain()) {
            assertThat(StreamHealthCheck.probe(AnyNodeClient.transport(http.client()), node.url()))
                    .isFalse();
        }
    }
}
