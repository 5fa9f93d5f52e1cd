package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void noPortIsGivenTwiceAlthoughNobodyListensOnIt() {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            int base = FreePorts.clusterBase();
            IntStream.range(base, base + 60).forEach(ports::add);
            ports.add(FreePorts.next());
        }

        assertThat(ports).doesNotHaveDuplicates();
    }

    @Test
    void noOtherProcessCanTakeABlockThatThisOneHasUsedUp() {
        int guard = FreePorts.row(FreePorts.BLOCK - 1) - 1;
        FreePorts.next();

        assertThatThrownBy(() -> new ServerSocket(guard, 1, InetAddress.getLoopbackAddress()).close())
                .isInstanceOf(BindException.class);
    }

    @Test
    void copiesInOtherClassLoadersShareTheBlocksOfTheirProcess() throws Exception {
        URL[] classes = {FreePorts.class.getProtectionDomain().getCodeSource().getLocation()};
        Set<Integer> ports = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            try (URLClassLoader loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
                ports.add((Integer) loader.loadClass(FreePorts.class.getName())
                        .getMethod("next")
                        .invoke(null));
            }
        }

        assertThat(ports).hasSize(10);
        assertThat(ports.stream().map(port -> port / FreePorts.BLOCK).distinct())
                .hasSizeLessThanOrEqualTo(2);
    }
}
