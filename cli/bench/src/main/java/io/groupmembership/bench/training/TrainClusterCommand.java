package io.groupmembership.bench.training;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.protocol.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Creates the caches of node, agent and operator from a {@link TrainingRun}: for a checkout, the archive or images. */
@Command(name = "cluster", description = "Run a small cluster to create the caches of node, agent and operator.")
final class TrainClusterCommand implements Callable<Integer> {
    private static final String PROGRAM = "JAVA ARGUMENT_FILE JAR CACHE";

    private final Invocation invocation;

    @Option(names = "--node", arity = "4", paramLabel = PROGRAM, hideParamSyntax = true)
    private List<Path> nodeFiles = new ArrayList<>();

    @Option(names = "--agent", arity = "4", paramLabel = PROGRAM, hideParamSyntax = true)
    private List<Path> agentFiles = new ArrayList<>();

    @Option(names = "--operator", arity = "4", paramLabel = PROGRAM, hideParamSyntax = true)
    private List<Path> operatorFiles = new ArrayList<>();

    @Option(
            names = "--pods",
            description = "Run as in pods: with TLS and Kubernetes access, and an agent without a command.")
    private boolean pods;

    TrainClusterCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, TlsException {
        if (!operatorFiles.isEmpty() && !pods) {
            throw new CliFailure(ExitCode.USAGE, "--operator requires --pods");
        }
        try (WorkDirectory directory = WorkDirectory.create()) {
            Path work = directory.path();
            Optional<AotProgram> node = program("node", nodeFiles, work);
            Optional<AotProgram> agent = program("agent", agentFiles, work);
            Optional<AotProgram> operator = program("operator", operatorFiles, work);
            NodeLaunch launch = node.map(AotProgram::asNode).orElseGet(() -> NodeLaunch.ofHome(invocation.home()));
            try (TrainingRun run = new TrainingRun(work, launch, pods, invocation.out())) {
                run.record(node, agent, operator);
            }
            createCaches(
                    Stream.of(node, agent, operator).flatMap(Optional::stream).toList());
        }
        return ExitCode.OK;
    }

    private static Optional<AotProgram> program(String name, List<Path> files, Path work) {
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(new AotProgram(name, files.get(0), files.get(1), files.get(2), files.get(3), work));
    }

    /** Creates them at the same time, because each takes only one core. */
    private static void createCaches(List<AotProgram> programs) throws IOException, InterruptedException {
        List<AotProgram.Running> started = new ArrayList<>();
        try {
            for (AotProgram program : programs) {
                started.add(program.createCache());
            }
            for (AotProgram.Running running : started) {
                int status = running.awaitEnd();
                if (status != ExitCode.OK) {
                    throw new CliFailure(
                            ExitCode.ERROR,
                            "creating the cache of the " + running.name() + " failed with status " + status);
                }
            }
        } finally {
            started.forEach(AotProgram.Running::close);
        }
        for (AotProgram program : programs) {
            if (!Files.exists(program.cache())) {
                throw new CliFailure(ExitCode.ERROR, "the cache " + program.cache() + " was not created");
            }
        }
    }
}
