package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs kubectl, which supports all kinds of kubeconfigs, in one context. */
public final class Kubectl {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_OUTPUT_BYTES = 1 << 20;
    private static final Pattern FORWARDED = Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d+) -> .*");

    /** Runs a program until it ends, or the input of this script does: when gm ends, even if it is killed. */
    private static final String TIED_TO_ITS_INPUT = """
            exec 3<&0
            "$@" </dev/null 3<&- & program=$!
            { cat; kill $program; } <&3 >/dev/null 2>&1 & input=$!
            trap 'kill $program $input 2>/dev/null' EXIT
            trap exit HUP INT TERM
            wait $program
            """;

    private final Map<String, String> environment;
    private final List<String> command;

    /**
     * @param environment the variables for kubectl; GM_KUBECTL can name another program
     * @param context the context of the kubeconfig; empty for the current one
     */
    public Kubectl(Map<String, String> environment, Optional<String> context) {
        this.environment = Map.copyOf(environment);
        command = new ArrayList<>();
        command.add(environment.getOrDefault("GM_KUBECTL", "kubectl"));
        context.ifPresent(name -> command.addAll(List.of("--context", name)));
    }

    private List<String> with(String... arguments) {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(arguments));
        return all;
    }

    /**
     * Returns the output; throws {@link CliFailure} if kubectl fails, with its last error, or takes longer than 20 s.
     */
    public String run(String... arguments) {
        Process process = start(new ProcessBuilder(with(arguments)));
        try {
            process.getOutputStream().close();
            CompletableFuture<String> output = read(process.getInputStream());
            CompletableFuture<String> errors = read(process.getErrorStream());
            if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw failed(arguments, "no answer after " + TIMEOUT.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw failed(arguments, lastLine(errors.get(1, TimeUnit.SECONDS)));
            }
            return output.get(1, TimeUnit.SECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw failed(arguments, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(arguments, "interrupted");
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * A loopback port that leads to one pod.
     *
     * @param process ends after the first connection that fails
     */
    record Forwarded(Process process, int port) {}

    /**
     * Forwards a loopback port to a pod, until this process ends at the latest.
     *
     * @param target pod/NAME
     * @param loopbackPort 0 for a free one
     */
    Forwarded forward(String namespace, String target, int loopbackPort, int port) {
        String ports = (loopbackPort == 0 ? "" : loopbackPort) + ":" + port;
        String[] arguments = {"port-forward", "-n", namespace, target, ports, "--address", "127.0.0.1"};
        List<String> tied = new ArrayList<>(List.of("sh", "-c", TIED_TO_ITS_INPUT, "sh"));
        tied.addAll(with(arguments));
        Process process = start(new ProcessBuilder(tied));
        try {
            CompletableFuture<String> errors = read(process.getErrorStream());
            BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
            Optional<String> banner = CompletableFuture.supplyAsync(() -> firstLine(lines))
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Matcher forwarded = FORWARDED.matcher(banner.orElse(""));
            if (!forwarded.matches()) {
                // read first, because destroy closes the streams
                String reason = banner.orElseGet(() -> lastLine(
                        errors.completeOnTimeout("", 1, TimeUnit.SECONDS).join()));
                process.destroy();
                throw failed(arguments, reason);
            }
            Thread.ofPlatform().daemon().name("port-forward").start(() -> drainOutput(process, lines));
            return new Forwarded(process, Integer.parseInt(forwarded.group(1)));
        } catch (TimeoutException | ExecutionException e) {
            process.destroy();
            throw failed(arguments, "no port after " + TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroy();
            throw failed(arguments, "interrupted");
        }
    }

    private Process start(ProcessBuilder builder) {
        try {
            builder.environment().clear();
            builder.environment().putAll(environment);
            return builder.start();
        } catch (IOException e) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "--kubernetes: can't run " + command.getFirst() + ": install it, or set GM_KUBECTL to its path");
        }
    }

    private static Optional<String> firstLine(BufferedReader lines) {
        try {
            return Optional.ofNullable(lines.readLine());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** kubectl prints a line for each connection, and would block if nobody read them. */
    private static void drainOutput(Process process, BufferedReader lines) {
        while (firstLine(lines).isPresent()) {
            // its output does not matter
        }
        process.destroy();
    }

    private static CompletableFuture<String> read(InputStream stream) {
        CompletableFuture<String> text = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> {
            try (stream) {
                text.complete(new String(stream.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8));
            } catch (IOException e) {
                text.completeExceptionally(e);
            }
        });
        return text;
    }

    private static String lastLine(String text) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .reduce((_, last) -> last)
                .orElse("it failed");
    }

    private static CliFailure failed(String[] arguments, String reason) {
        return new CliFailure(
                ExitCode.ERROR, "--kubernetes: kubectl " + String.join(" ", arguments) + ": " + reason.strip());
    }
}
