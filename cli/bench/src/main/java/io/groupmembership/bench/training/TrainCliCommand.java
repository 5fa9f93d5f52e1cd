package io.groupmembership.bench.training;

import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.certs.CertificateDirectory;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the common commands of gm once with simulated answers, in a JVM that records which classes it loads. */
@Command(name = "cli", description = "Run the common commands once with simulated answers.")
final class TrainCliCommand implements Callable<Integer> {
    /** The timeout is long because the machine may be busy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String NAME = "training";

    /**
     * Each line names a command, and none is certs. Otherwise, the cache has classes that use Bouncy Castle, and Java
     * checks the signature of that jar at every start.
     */
    private static final String REHEARSAL = """
            groups
            groups -A -o json
            members demo
            members demo -o wide
            nodes
            nodes node-1
            watch demo --events 2
            policy demo --interval 5s
            explain demo a
            history demo
            drain demo a
            leave demo a
            check
            kv put greeting hello
            kv get greeting
            kv cas greeting hello --version 1
            kv delete greeting
            members no-such-group
            status
            kv --help
            members --no-such-option
            """;

    private final Invocation invocation;

    @Option(names = "--cli-cache", paramLabel = "FILE", description = "The cache to create; none by default.")
    private Optional<Path> cache = Optional.empty();

    @Option(names = "--cli-jar", paramLabel = "FILE", description = "The jar of gm that the cache is for.")
    private Optional<Path> jar = Optional.empty();

    TrainCliCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, TlsException {
        try (WorkDirectory work = WorkDirectory.create()) {
            rehearse(issueCertificate(work.path()));
        }
        if (cache.filter(file -> !Files.exists(file)).isPresent()) {
            throw new CliFailure(ExitCode.ERROR, "the cache " + cache.get() + " was not created");
        }
        return ExitCode.OK;
    }

    private void rehearse(TlsFiles files) throws IOException, InterruptedException, TlsException {
        try (StubServer server = StubServer.start(files)) {
            ProcessBuilder gm = new ProcessBuilder(command())
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            Map<String, String> environment = gm.environment();
            environment.keySet().removeIf(name -> name.startsWith("GM_"));
            environment.put("GM_SERVER", server.url());
            environment.put("GM_CA", files.ca().toString());
            environment.put("GM_CERTIFICATE", files.certificate().orElseThrow().toString());
            environment.put("GM_KEY", files.key().orElseThrow().toString());
            Process rehearsal = gm.start();
            try (Writer commandLines = rehearsal.outputWriter()) {
                commandLines.write(REHEARSAL);
            }
            if (!rehearsal.waitFor(TIMEOUT)) {
                rehearsal.descendants().forEach(ProcessHandle::destroyForcibly);
                rehearsal.destroyForcibly();
                throw new CliFailure(
                        ExitCode.ERROR, "the rehearsal of gm did not end within " + TIMEOUT.toMinutes() + " minutes");
            }
            int status = rehearsal.exitValue();
            if (status != ExitCode.OK) {
                throw new CliFailure(ExitCode.ERROR, "the rehearsal of gm exited with status " + status);
            }
        }
    }

    /** The server and gm use the same certificate. */
    private static TlsFiles issueCertificate(Path directory) throws IOException {
        CertificateDirectory certificates = new CertificateDirectory(directory);
        Duration lifetime = Duration.ofDays(1);
        certificates.create(NAME, lifetime, Instant.now());
        certificates.issue(
                NAME, CertificateRequest.node(NAME, List.of(), List.of("127.0.0.1"), lifetime), true, Instant.now());
        return TlsFiles.in(certificates.directory(NAME));
    }

    /** Uses the JVM arguments of gm, because a cache that was recorded with others may not work. */
    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(NodeLaunch.currentJava().toString());
        command.add("@" + invocation.home().resolve("cli/jvm.args"));
        command.addAll(NodeLaunch.SILENT_CACHE);
        cache.ifPresent(file -> command.add("-XX:AOTCacheOutput=" + file));
        command.addAll(invocation.properties());
        command.add("-cp");
        command.add(jar.map(Path::toString).orElse(System.getProperty("java.class.path")));
        command.addAll(List.of("io.groupmembership.cli.Main", "rehearse"));
        return command;
    }
}
