package io.groupmembership.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.Streams;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamsCheckTest {
    @Test
    void aNodeThatIsNearlyFullNamesItsLargestHolder() {
        List<Streams.Holder> holders = List.of(new Streams.Holder("shop", 70), new Streams.Holder("search", 5));

        assertThat(StreamsCheck.run(List.of(new Streams("node-1", 74, holders), new Streams("node-2", 75, holders))))
                .singleElement()
                .asString()
                .contains("node-2 uses 75 % of its room for streams, and namespace shop holds 70 of the 75");
    }
}
