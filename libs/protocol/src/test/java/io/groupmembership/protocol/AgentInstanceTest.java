package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.clock.ThisMachine;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AgentInstanceTest {
    private static final UUID RANDOM = UUID.fromString("0f8fad5b-d9cb-469f-a165-70867728950e");

    /** Nodes of different releases must agree on which members count seats. */
    @Test
    void anInstanceEndsWithItsMachineAndTheMarker() {
        UUID instance = AgentInstance.of(new Machine(0xABCDEF), RANDOM);

        assertThat(instance).hasToString("0f8fad5b-d9cb-869f-a165-abcdef676d03");
        assertThat(AgentInstance.countsSeats(instance)).isTrue();
        assertThat(AgentInstance.machineOf(instance)).isEqualTo(new Machine(0xABCDEF));
    }

    @Test
    void aRandomInstanceNeverCountsSeats() {
        UUID unlucky = UUID.fromString("0f8fad5b-d9cb-469f-a165-abcdef676d03");

        assertThat(AgentInstance.countsSeats(unlucky)).isFalse();
        assertThat(AgentInstance.machineOf(unlucky).isKnown()).isFalse();
    }

    @Test
    void bootIdsOfOneMachineDifferAndNameIt() {
        Machine machine = ThisMachine.named("rack-7");

        assertThat(machine.bootId(-1)).isNotEqualTo(machine.bootId(1L << 40));
        assertThat(Machine.ofBootId(machine.bootId(-1))).isEqualTo(machine).isNotEqualTo(Machine.named("rack-8"));
    }
}
