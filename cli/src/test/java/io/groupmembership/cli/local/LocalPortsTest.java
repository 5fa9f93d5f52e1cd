package io.groupmembership.cli.local;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class LocalPortsTest {
    private static final int RANGE = 100;

    @Test
    void noOtherProcessCanTakeTheRangeOfFreePortsThatThisOneUses() {
        int port = LocalPorts.free(3).getFirst().http();

        assertThatThrownBy(() -> new ServerSocket(port - port % RANGE, 1, InetAddress.getLoopbackAddress()).close())
                .isInstanceOf(BindException.class);
    }
}
