package io.groupmembership.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.HeartbeatMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MemberSpecTest {
    private static final MemberSpec SPEC =
            MemberSpec.of("a", "h:1", HeartbeatMode.TCP, "h:2", Optional.empty(), Map.of("zone", "a"));

    @Test
    void specsThatDifferOnlyInMetadataAreTheSamePlace() {
        assertThat(List.of(SPEC.withMetadata(Map.of()), SPEC.withMetadata(Map.of("zone", "b", "rack", "7"))))
                .allMatch(SPEC::equalsIgnoringMetadata);
    }

    @Test
    void anyOtherDifferenceIsAnotherPlace() {
        Map<String, String> metadata = SPEC.metadata();

        assertThat(List.of(
                        MemberSpec.of("b", "h:1", HeartbeatMode.TCP, "h:2", Optional.empty(), metadata),
                        MemberSpec.of("a", "h:11", HeartbeatMode.TCP, "h:2", Optional.empty(), metadata),
                        MemberSpec.of("a", "h:1", HeartbeatMode.HTTP, "h:2", Optional.empty(), metadata),
                        MemberSpec.of("a", "h:1", HeartbeatMode.TCP, "h:3", Optional.empty(), metadata),
                        MemberSpec.of("a", "h:1", HeartbeatMode.TCP, "h:2", Optional.of(new UUID(0, 1)), metadata),
                        SPEC.leadingWhenReady()))
                .noneMatch(SPEC::equalsIgnoringMetadata);
    }
}
