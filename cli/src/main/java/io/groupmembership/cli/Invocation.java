package io.groupmembership.cli;

import io.groupmembership.protocol.ControlCharacters;
import io.groupmembership.protocol.files.InheritedConnection;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The environment of one run of gm.
 *
 * @param home the directory with the programs: the root of the repository, or {@code lib} of an installed gm
 * @param defaultDataDirectory where {@code gm up} keeps its cluster by default
 * @param command how to call this gm in a shell
 * @param environment the environment variables
 * @param in standard input
 * @param out standard output, for results
 * @param err standard error, for errors and warnings
 */
public record Invocation(
        Path home,
        Path defaultDataDirectory,
        String command,
        Map<String, String> environment,
        InputStream in,
        PrintStream out,
        PrintStream err) {
    /** The description of {@code --data}, which names {@link #defaultDataDirectory}. */
    public static final String DATA_HELP = "The directory of the cluster (default ${sys:gm.data:-.gm/local}).";

    public Invocation {
        out = TextOutput.around(out);
        err = TextOutput.around(err);
    }

    /** Creates the environment of a gm that runs from a source checkout. */
    public Invocation(Path home, Map<String, String> environment, InputStream in, PrintStream out, PrintStream err) {
        this(home, dataOfCheckout(home), "./gm", environment, in, out, err);
    }

    private static Path dataOfCheckout(Path home) {
        return home.resolve(".gm").resolve("local");
    }

    /** The environment of this process, from the system properties that the launcher sets. */
    public static Invocation ofThisProcess() {
        Path home = Path.of(System.getProperty("gm.home", "")).toAbsolutePath();
        return new Invocation(
                home,
                Optional.ofNullable(System.getProperty("gm.data"))
                        .map(data -> Path.of(data).toAbsolutePath())
                        .orElse(dataOfCheckout(home)),
                System.getProperty("gm.command", "./gm"),
                System.getenv(),
                System.in,
                StandardOutput.open(),
                errors());
    }

    /** Returns a copy that uses other standard streams. */
    Invocation withStreams(InputStream otherIn, PrintStream otherOut, PrintStream otherErr) {
        return new Invocation(home, defaultDataDirectory, command, environment, otherIn, otherOut, otherErr);
    }

    /** The arguments that give another Java process the same home, data directory and command. */
    public List<String> properties() {
        return List.of("-Dgm.home=" + home, "-Dgm.data=" + defaultDataDirectory, "-Dgm.command=" + command);
    }

    /** Whether this gm is installed, and so can neither build nor test. */
    public boolean isInstalled() {
        return Files.exists(home.resolve("java"));
    }

    private static PrintStream errors() {
        return new TextOutput(new BufferedOutputStream(new FileOutputStream(FileDescriptor.err), 8192));
    }

    /** The value of an environment variable; empty if it is unset or blank. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }

    /** Like {@link #variable}, for a name or a path. It fails if the value has a control character. */
    public Optional<String> nameVariable(String name) {
        variable(name).flatMap(ControlCharacters::problem).ifPresent(problem -> {
            throw new CliFailure(ExitCode.USAGE, name + ": " + problem);
        });
        return variable(name);
    }

    /**
     * Returns a copy whose variables lead to the cluster of the agent that runs this gm, unless they name a cluster
     * themselves. Call this only if no option names one.
     *
     * @param hasCredentials whether an option names a certificate, a key or a token
     */
    public Invocation withAgentConnection(boolean hasCredentials) {
        return variable("GM_KUBERNETES").isPresent()
                ? this
                : new Invocation(
                        home,
                        defaultDataDirectory,
                        command,
                        InheritedConnection.inherit(environment, hasCredentials),
                        in,
                        out,
                        err);
    }

    /** Prints a line of the result to standard output. */
    public void print(String line) {
        out.println(line);
    }

    /** Prints an error, a warning or a note to standard error. */
    public void printErr(String line) {
        err.println(line);
    }

    /** Fails unless the user answers yes. */
    public void confirm(String question) throws IOException {
        out().flush();
        err().print(question + " [y/N] ");
        err().flush();
        String answer = new BufferedReader(new InputStreamReader(in(), StandardCharsets.UTF_8)).readLine();
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            throw new CliFailure(ExitCode.ERROR, "not confirmed: nothing was changed");
        }
    }
}
