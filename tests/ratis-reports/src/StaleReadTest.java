import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleReadTest {
    @Test
    void aLinearizableReadSeesAWriteThatHasCompleted(@TempDir Path directory) throws Exception {
        try (Servers servers = new Servers(directory)) {
            // the long timeout stands for a pause of the leader, or for a slow clock
            servers.start("b", "abc", 1);
            servers.start("c", "abc", 1);
            servers.start("a", "abc", 10);
            assertTrue(Servers.eventually(() -> servers.leads("a")));
            assertTrue(servers.write("a", "old"));
            // the leader appends its commit index after a write; the read must come after that
            Thread.sleep(1000);
            assertEquals("old", servers.read("a"));

            servers.network = (from, to, append) -> !from.equals("a") && !to.equals("a");
            assertTrue(Servers.eventually(() -> servers.leads("b") || servers.leads("c")));
            assertTrue(servers.write(servers.leads("b") ? "b" : "c", "new"));

            assertNotEquals("old", servers.read("a"), "the isolated leader has answered with an overwritten value");
        }
    }
}
