package io.groupmembership.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the parts of the Debian package that need neither root nor systemd. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class DebianFilesTest {
    private static final Path DEBIAN = Path.of("debian").toAbsolutePath();

    @TempDir
    Path root;

    private record Result(int exitCode, String output) {}

    @Test
    void javaOutOfHeapExitsWithACodeThatRestartsTheNode() throws Exception {
        Path program = Files.writeString(
                root.resolve("Greedy.java"), "void main() { IO.println(new long[1_000_000_000].length); }");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("@" + Path.of("../../node/jvm.args").toAbsolutePath());
        nodeUnit("ExecStart").stream()
                .filter(word -> word.matches("-XX:[+-].*"))
                .forEach(command::add);
        command.add(program.toString());

        Result java = run(command.toArray(String[]::new));

        assertThat(java.output()).contains("due to java.lang.OutOfMemoryError");
        assertThat(String.valueOf(java.exitCode()))
                .isNotEqualTo("0")
                .isNotIn(nodeUnit("SuccessExitStatus"))
                .isNotIn(nodeUnit("RestartPreventExitStatus"));
    }

    @Test
    void completionIsRegisteredOnlyWhileThePackageIsInstalled() throws Exception {
        Path installed = Files.createFile(root.resolve("completion.bash"));
        String script = Files.readString(DEBIAN.resolve("completion"))
                        .replace("/usr/share/groupmembership/completion.bash", installed.toString())
                + "complete -p";
        assertThat(run("bash", "-c", script).output()).contains("_groupmembership_gm gm");

        Files.delete(installed);

        assertThat(run("bash", "-c", script).output()).isEmpty();
    }

    @Test
    void nodeSettingsAreAsReleasedSoThatAnUpgradeAsksNothing() throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(DEBIAN.resolve("node.env")));

        assertThat(HexFormat.of().formatHex(digest))
                .as("users edit node.env, so any change to ours, even in a comment, stops their upgrade at a question")
                .isEqualTo("3aa8a65ab6a1fde182450a4b470ba632a5b2cd977dc5b34c900fba163bd82a03");
    }

    @Test
    void purgingDisablesOurUnitsAndNoOthers() throws Exception {
        Path node = enable("multi-user.target.wants/groupmembership-node.service");
        Path agent = enable("nginx.service.wants/gm-join@nginx.service");
        Path other = enable("multi-user.target.wants/nginx.service");

        postrm("upgrade");
        postrm("remove");
        assertThat(List.of(node, agent, other)).allMatch(Files::isSymbolicLink);

        postrm("purge");
        assertThat(Stream.of(node, agent, other).filter(Files::isSymbolicLink)).containsExactly(other);
    }

    private Path enable(String name) throws IOException {
        Path link = root.resolve("etc/systemd/system").resolve(name);
        Files.createDirectories(link.getParent());
        return Files.createSymbolicLink(link, root.resolve("unit"));
    }

    private void postrm(String action) throws Exception {
        assertThat(run("env", "DPKG_ROOT=" + root, DEBIAN.resolve("postrm").toString(), action))
                .isEqualTo(new Result(0, ""));
    }

    /** The words of a setting in the node's unit. */
    private static List<String> nodeUnit(String setting) throws IOException {
        return Files.readString(DEBIAN.resolve("groupmembership-node.service"))
                .replace("\\\n", " ")
                .lines()
                .filter(line -> line.startsWith(setting + "="))
                .flatMap(line -> Stream.of(line.substring(setting.length() + 1).split(" +")))
                .toList();
    }

    private Result run(String... command) throws Exception {
        Path output = root.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
