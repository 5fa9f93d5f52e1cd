package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each kind of damage that Ratis alone mishandles. Unlike in {@link DamagedVolumeTest}, no second copy of the data can
 * hide the damage, and any refusal counts, so a version of Ratis that handles a case passes it without our patch.
 */
@Tag("slow")
class VolumePatchesTest {
    private static final String NODE = "node-1";
    private static final String LOG = "log_.*";
    private static final String SNAPSHOTS = "snapshot\\..*";

    private TestCluster cluster;
    private VolumeCopy volume;
    private int keys;

    @BeforeEach
    void createVolume(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory, 1);
        volume = new VolumeCopy(directory.resolve(NODE));
        runAndAssertAllKeys();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aSnapshotWithAnUnreadableDigestIsLoaded() throws Exception {
        delete(LOG);
        VolumeCopy.truncate(volume.file(".*\\.md5"), 5);

        runAndAssertAllKeys();
    }

    @Test
    void aSnapshotThatAnInterruptedInstallationMovedAsideIsLoaded() throws Exception {
        delete(LOG);
        Files.move(volume.file("sm"), volume.file("sm").resolveSibling("sm.tmp20261229"));

        runAndAssertAllKeys();
    }

    @Test
    void aStartDeletesTheTemporaryFileOfAnInterruptedWrite() throws Exception {
        Path leftover = DurableFile.createTemporary(volume.file("raft\\.started"));
        Path inStorage = DurableFile.createTemporary(volume.file("raft-meta\\.conf"));

        runAndAssertAllKeys();

        assertThat(leftover).doesNotExist();
        assertThat(inStorage).doesNotExist();
    }

    @Test
    void aLogThatEndsBelowTheSnapshotAcceptsNewEntries() throws Exception {
        cutLastEntry();

        runAndAssertAllKeys();
        runAndAssertAllKeys();
    }

    @Test
    void aLogThatHasLostItsEndIsRefused() throws Exception {
        delete(SNAPSHOTS);
        cutLastEntry();

        assertRefused();
    }

    @Test
    void aLogThatHasLostItsBeginningIsRefused() throws Exception {
        runAndAssertAllKeys();
        delete(SNAPSHOTS);
        delete("log_0-.*");

        assertRefused();
    }

    @Test
    void aMissingConfigurationIsRefused() throws Exception {
        delete(LOG);
        delete("raft-meta\\.conf");

        assertRefused();
    }

    @Test
    void aChangedVoteIsRefused() throws Exception {
        Path vote = volume.file("raft-meta");
        Files.writeString(vote, Files.readString(vote).replace("votedFor=node-1", "votedFor=node-3"));

        assertRefused();
    }

    @Test
    void aMissingStorageDirectoryIsRefused() throws Exception {
        VolumeCopy.delete(volume.file("raft"));

        assertRefused();
    }

    /** Each run begins a segment, writes one more key, and takes a snapshot when it stops. */
    private void runAndAssertAllKeys() {
        RaftNode node = cluster.start(NODE);
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> node.status().ready() || !cluster.exits().isEmpty());
        assertThat(cluster.exits()).isEmpty();
        keys++;
        Command put = new Command.KvPut("default/" + keys, new byte[100], new KvCondition.Always());
        assertThat(node.submit(new CommandRequest(Optional.empty(), put))).succeedsWithin(TestCluster.TIMEOUT);
        assertThat(node.<Integer>read(MembershipState::keyCount)).as("keys").isEqualTo(keys);
        cluster.stop(NODE);
    }

    private void assertRefused() {
        assertThatThrownBy(() -> cluster.start(NODE), "a start on the damaged volume")
                .hasMessageStartingWith("ended with");
    }

    private void cutLastEntry() throws IOException {
        VolumeCopy.truncate(volume.openSegment(), VolumeCopy.contentLength(volume.openSegment()) - 7);
    }

    private void delete(String pattern) throws IOException {
        for (Path file : volume.files(pattern)) {
            Files.delete(file);
        }
    }
}
