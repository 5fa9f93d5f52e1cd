package io.groupmembership.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.FakeKubectl;
import io.groupmembership.cli.GmCommand;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class BackupCommandTest {
    private static final String SNAPSHOT = "what a cluster knows";
    static final String BACKUP = backupOf("c0ffee00-0000-4000-8000-000000000000");

    @TempDir
    private Path directory = Path.of("");

    private static String backupOf(String clusterId) {
        byte[] snapshot = SNAPSHOT.getBytes(StandardCharsets.UTF_8);
        String sum = HexFormat.of().formatHex(BackupFrame.newSha256().digest(snapshot));
        BackupHeader header = new BackupHeader(clusterId, "local", 0, 28, 1, "node-1", 1, 2, 1, snapshot.length, sum);
        return new String(BackupFrame.head(Json.write(header)), StandardCharsets.UTF_8) + SNAPSHOT;
    }

    private static CannedServer node() {
        return new CannedServer(exchange -> CannedServer.send(exchange, 200, "application/octet-stream", BACKUP));
    }

    private static GmRun backup(CannedServer node, String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "backup";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[arguments.length + 1] = "--admin";
        all[arguments.length + 2] = node.address();
        return GmRun.of("", all);
    }

    private GmRun restore(String... more) {
        List<String> all = new ArrayList<>(List.of("restore", "-", "--data", directory + "/new"));
        all.addAll(List.of(more));
        return GmRun.withInput("", BACKUP, all.toArray(String[]::new));
    }

    @Test
    void anEmptyDirectoryIsFilledInPlaceAndKeepsItsMode() throws Exception {
        Path target = directory.resolve("new");
        Files.createDirectories(target.resolve("lost+found"));
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxr-x---"));
        Object inode = Files.getAttribute(target, "unix:ino");
        Path theirs = Files.createDirectory(directory.resolve("new.restoring"));

        assertThat(restore().exitCode()).isZero();

        assertThat(Files.getAttribute(target, "unix:ino")).isEqualTo(inode);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rwxr-x---");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target.resolve("node-1"))))
                .isEqualTo("rwx------");
        assertThat(List.of(theirs, target.resolve("lost+found"), target.resolve("cluster.json")))
                .allMatch(Files::exists);
        assertThat(target.resolve(".gm-restoring")).doesNotExist();
    }

    @Test
    void theCommandThatARestorePrintsWorksForAnyDirectory() {
        GmRun run = GmRun.withInput("", BACKUP, "restore", "-", "--data", directory + "/Ann's copy");

        assertThat(run.out()).contains("gm up --data '" + directory + "/Ann'\\''s copy' (");
    }

    @Test
    void aFailedWriteNamesItsTargetAndNoJavaClass() throws Exception {
        try (CannedServer node = node()) {
            GmRun run = backup(node, "/dev/full");

            assertThat(run.exitCode()).isOne();
            assertThat(run.err())
                    .startsWith("error: can't copy the backup to /dev/full: ")
                    .doesNotContain("java.");
        }
    }

    @Test
    void aBackupThatStandardOutputRefusesIsNotReportedAsWritten() throws Exception {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (CannedServer node = node();
                PrintStream full = new PrintStream("/dev/full", StandardCharsets.UTF_8)) {
            Invocation invocation = new Invocation(
                    directory,
                    Map.of(),
                    InputStream.nullInputStream(),
                    full,
                    new PrintStream(err, true, StandardCharsets.UTF_8));

            assertThat(GmCommand.run(invocation, "backup", "-", "--admin", node.address()))
                    .isOne();
        }
        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("error: can't write to standard output")
                .doesNotContain("written");
    }

    /** A link to itself stands for a closed directory, because root may enter any directory. */
    @Test
    void aDirectoryThatCannotBeEnteredIsNotReportedAsMissing() throws Exception {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        try (CannedServer node = node()) {
            assertThat(backup(node, loop + "/file").err())
                    .contains("error: can't copy the backup to " + loop + "/file: ")
                    .doesNotContain("does not exist");
        }
        assertThat(GmRun.withInput("", BACKUP, "restore", "-", "--data", loop + "/new")
                        .err())
                .contains("you may not write to " + loop);
    }

    @Test
    void anInterruptedRestoreStartsOverUnlessANodeHasUsedItsFiles() throws Exception {
        Path target = directory.resolve("new");
        Files.createDirectories(target.resolve(".gm-restoring/files/node-2"));
        Files.writeString(target.resolve(".gm-restoring/moving"), "node-1\nnode-2\ncluster.json\n");
        Path used = Files.createDirectories(target.resolve("node-1/raft"));
        assertThat(restore().err()).contains("is not empty");
        Files.delete(used);

        assertThat(restore().exitCode()).isZero();

        assertThat(target.resolve("node-1/restore.gmbackup")).hasContent(BACKUP);
        assertThat(target.resolve(".gm-restoring")).doesNotExist();
    }

    @Test
    void nodesOnSeveralMachinesGetADataDirectoryEach() throws Exception {
        GmRun run = restore("--node", "a=10.0.0.1,b=db.example:8800", "--node", "c=[fd00::3]", "-o", "json");

        assertThat(run.exitCode()).as("%s", run).isZero();
        RestoreCommand.Report report =
                Json.read(run.out().getBytes(StandardCharsets.UTF_8), RestoreCommand.Report.class);
        assertThat(report.nodes())
                .extracting(RestoreCommand.Node::address)
                .containsExactly("10.0.0.1:7700", "db.example:8800", "[fd00::3]:7700");
        for (RestoreCommand.Node node : report.nodes()) {
            Path volume = Path.of(node.directory());
            RestoreFile file =
                    Json.readFile(Files.readAllBytes(volume.resolve(RestoreFile.FILE_NAME)), RestoreFile.class);
            assertThat(file.nodeId()).isEqualTo(node.nodeId());
            assertThat(file.cluster().clusterId()).isEqualTo(report.clusterId());
            assertThat(file.cluster().nodes()).hasSize(3);
            assertThat(volume.resolve(VolumeIdentity.BACKUP_FILE_NAME)).hasContent(BACKUP);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.0.0.1                     | must be NODE=HOST",
                "../a=10.0.0.1                | the node's id must be",
                "a=                           | must be host:port",
                "a=0.0.0.0                    | must have an IP address",
                "a=fd00::1                    | must have brackets",
                "a=10.0.0.1:80                | the port must be 1024",
                "a=10.0.0.1,a=10.0.0.2        | a is given twice",
                "a=10.0.0.1,b=10.0.0.1:7710   | two nodes would listen at 10.0.0.1:7710",
                "a=127.0.0.1,b=10.0.0.2       | a has the loopback address",
                "a=a,b=b,c=c,d=d,e=e,f=f,g=g,h=h | at most 7"
            })
    void nodesThatCouldNotFormAClusterAreRefusedAndNothingIsWritten(String nodes, String words) {
        GmRun run = restore("--node", nodes);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--node", words);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aConnectionThatBreaksIsNamedAndLeavesNoFile() {
        try (CannedServer node = new CannedServer(exchange -> {
            exchange.sendResponseHeaders(200, BACKUP.length());
            exchange.getResponseBody().write(BACKUP.getBytes(StandardCharsets.UTF_8), 0, 40);
            exchange.getResponseBody().flush();
            throw new IOException("the node ends");
        })) {
            GmRun run = backup(node, directory + "/file");

            assertThat(run.err())
                    .contains(
                            "the connection to " + node.url() + " broke after 40 bytes of the backup: run the command");
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(directory).isEmptyDirectory();
        }
    }

    /** A slow download blocks the tunnel of kubectl, so probes would take it for dead, and replace it. */
    @Test
    void onKubernetesThePortIsNotProbedDuringTheDownload() throws IOException {
        AtomicInteger probes = new AtomicInteger();
        try (CannedServer node = new CannedServer(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/v1/backup")) {
                await().during(Duration.ofSeconds(12))
                        .atMost(Duration.ofSeconds(25))
                        .until(() -> probes.get() == 1);
            } else {
                probes.incrementAndGet();
            }
            CannedServer.send(exchange, 200, "application/octet-stream", BACKUP);
        })) {
            Path kubectl = FakeKubectl.write(directory, """
                    if [ "$1 $2" = 'get pod' ]; then echo 'demo-0 groupmembership-node True Running'; exit; fi
                    if [ "$1" = get ]; then printf 'shop plain open .'; exit; fi
                    echo 'Forwarding from AUTHORITY -> 7700'
                    exec sleep 40
                    """.replace("AUTHORITY", node.address()));
            Map<String, String> environment = Map.of("GM_KUBECTL", kubectl.toString(), "PATH", System.getenv("PATH"));

            GmRun run = GmRun.of(environment, "", "backup", "-", "--kubernetes", "shop/demo");

            assertThat(run.out()).as("%s", run).isEqualTo(BACKUP);
        }
    }

    @Test
    void jsonDescribesTheBackupAndNeverGetsIntoIt() {
        try (CannedServer node = node()) {
            GmRun piped = backup(node, "-", "-o", "json");
            GmRun written = backup(node, directory + "/file", "-o", "json");
            GmRun verified = GmRun.of("", "backup", "--verify", directory + "/file", "-o", "json");

            assertThat(piped.out()).isEqualTo(BACKUP);
            assertThat(verified.out()).isEqualTo(written.out());
            for (String json : List.of(piped.err(), written.out())) {
                assertThat(Json.read(json.getBytes(StandardCharsets.UTF_8), BackupFile.Report.class)
                                .backup()
                                .logIndex())
                        .isEqualTo(28);
            }
        }
    }

    @Test
    void keepDeletesTheOldestBackupsOfItsOwnOnceTheNewOneIsWritten() throws IOException {
        List<String> before = List.of(
                "20200101T000000Z.gmbackup", "29990101T000000Z.gmbackup", "29990102T000000Z.gmbackup", "mine.gmbackup");
        for (String name : before) {
            Files.writeString(directory.resolve(name), BACKUP);
        }

        try (CannedServer down = CannedServer.problem(503, "no majority");
                CannedServer node = node()) {
            assertThat(backup(down, directory.toString(), "--keep", "2").exitCode())
                    .isNotZero();
            assertThat(backup(node, directory.toString(), "--keep", "0").err()).contains("--keep: must be at least 1");
            assertThat(directory.toFile().list()).containsExactlyInAnyOrderElementsOf(before);

            GmRun run =
                    GmRun.of("", "backup", directory.toString(), "--keep", "2", "--server", node.url(), "-o", "json");

            Path written = Path.of(Json.read(run.out().getBytes(StandardCharsets.UTF_8), BackupFile.Report.class)
                    .file());
            assertThat(written).hasContent(BACKUP);
            assertThat(directory.toFile().list())
                    .containsExactlyInAnyOrder(
                            String.valueOf(written.getFileName()), "29990102T000000Z.gmbackup", "mine.gmbackup");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "backup file --kubernetes demo --admin h:1 | --kubernetes: finds the nodes",
                "backup file --server h:1 --data d         | --server: omit",
                "restore file --kubernetes demo --data d   | --kubernetes: the cluster's spec",
                "restore file --context prod --data d      | --kubernetes: is required"
            })
    void optionsThatContradictEachOtherAreRefused(String line, String words) {
        GmRun run = GmRun.of("", line.split(" "));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(words);
    }

    @Test
    void withoutAMajorityTheBackupOfAVolumeIsSuggested() {
        try (CannedServer node = CannedServer.problem(503, "no majority of the nodes answered in time")) {
            GmRun run = backup(node, directory + "/file");

            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run.err()).contains("no majority", "--volume DIR");
        }
    }

    @Test
    void aDashIsStandardOutputAndInput() {
        try (CannedServer node = node()) {
            GmRun written = backup(node, "-");
            assertThat(written.exitCode()).as("%s", written).isZero();
            assertThat(written.out()).isEqualTo(BACKUP);
            assertThat(written.err()).startsWith("written: cluster local");
        }
        assertThat(GmRun.withInput("", BACKUP, "backup", "--verify", "-").out())
                .startsWith("- is intact: cluster local");

        Path restored = directory.resolve("restored");
        GmRun run = GmRun.withInput("", BACKUP, "restore", "-", "--data", restored.toString(), "--nodes", "1");
        assertThat(run.exitCode()).as("%s", run).isZero();
        assertThat(restored.resolve("node-1/restore.gmbackup")).hasContent(BACKUP);
        assertThat(GmRun.withInput("", "no backup", "restore", "-", "--check").err())
                .contains("standard input is not a backup");
    }

    @Test
    void aPipeIsWrittenIntoAndReadFromAndStaysAPipe() throws Exception {
        Path pipe = pipe("p");
        CompletableFuture<String> reader = CompletableFuture.supplyAsync(() -> read(pipe));
        try (CannedServer node = node()) {
            GmRun written = backup(node, pipe.toString(), "--force");
            assertThat(written.exitCode()).isZero();
            // the pipe may be standard output
            assertThat(written.out()).isEmpty();
            assertThat(written.err()).contains(": cluster local");
        }
        assertThat(reader.get(10, TimeUnit.SECONDS)).isEqualTo(BACKUP);
        assertThat(Files.readAttributes(pipe, BasicFileAttributes.class).isOther())
                .isTrue();
    }

    @Test
    void aLinkStaysALinkAndAnExistingFileIsKeptUnlessForced() throws Exception {
        Path file = Files.writeString(directory.resolve("monday"), "before");
        Path link = Files.createSymbolicLink(directory.resolve("latest"), file);
        try (CannedServer node = node()) {
            assertThat(backup(node, link.toString()).exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(file).hasContent("before");

            assertThat(backup(node, link.toString(), "--force").exitCode()).isZero();
        }
        assertThat(link).isSymbolicLink();
        assertThat(file).hasContent(BACKUP);
    }

    @Test
    void aBrokenLinkIsKeptUnlessForced() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("latest"), Path.of("gone"));
        try (CannedServer node = node()) {
            assertThat(backup(node, link.toString()).exitCode()).isEqualTo(ExitCode.CONFLICT);
        }
        assertThat(link).isSymbolicLink();
    }

    @Test
    void aBackupLeavesTheOtherFilesOfItsDirectoryAlone() throws Exception {
        Path theirs = Files.writeString(directory.resolve("file.part"), "before");
        try (CannedServer node = node()) {
            assertThat(backup(node, directory + "/file").exitCode()).isZero();
        }
        assertThat(theirs).hasContent("before");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("file", "file.part");
    }

    @Test
    void aFileThatAppearsDuringTheBackupIsKept() {
        Path file = directory.resolve("file");
        try (CannedServer node = new CannedServer(exchange -> {
            Files.writeString(file, "theirs");
            CannedServer.send(exchange, 200, "application/octet-stream", BACKUP);
        })) {
            assertThat(backup(node, file.toString()).exitCode()).isEqualTo(ExitCode.CONFLICT);
        }
        assertThat(file).hasContent("theirs");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void keepDeletesNothingButThisClustersBackups() throws IOException {
        Path own = Files.writeString(directory.resolve("20200101T000000Z.gmbackup"), BACKUP);
        Path foreign = Files.writeString(directory.resolve("20200102T000000Z.gmbackup"), backupOf("another"));
        Path unknown = Files.writeString(directory.resolve("20200103T000000Z.gmbackup"), "no header");
        Path folder = Files.createDirectory(directory.resolve("20200104T000000Z.gmbackup"));
        try (CannedServer node = node()) {
            assertThat(backup(node, directory.toString(), "--keep", "1").exitCode())
                    .isZero();
        }

        assertThat(own).doesNotExist();
        assertThat(List.of(foreign, unknown, folder)).allMatch(Files::exists);
    }

    @Test
    void keepDoesNotCountADamagedBackup() throws IOException {
        Path intact = Files.writeString(directory.resolve("20200101T000000Z.gmbackup"), BACKUP);
        Files.writeString(directory.resolve("20200102T000000Z.gmbackup"), BACKUP.substring(0, BACKUP.length() - 5));
        try (CannedServer node = node()) {
            assertThat(backup(node, directory.toString(), "--keep", "2").exitCode())
                    .isZero();
        }

        assertThat(intact).exists();
    }

    private Path pipe(String name) throws IOException, InterruptedException {
        Path pipe = directory.resolve(name);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
