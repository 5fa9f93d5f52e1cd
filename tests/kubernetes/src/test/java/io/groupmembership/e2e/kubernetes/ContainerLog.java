package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the log of one run of a container through the API server, reports its errors, and keeps its last lines. */
final class ContainerLog {
    private static final int KEPT_LINES = 2_000;
    private static final int SHOWN_LINES = 20;
    private static final int ANSWER_TIMEOUT_SECONDS = 20;

    private record Line(Instant time, String text) {}

    private final KubernetesClient client;
    private final Incident.Run run;
    private final Consumer<Incident> errors;

    /** This is a set, because each request begins at a whole second, and so repeats some lines. */
    private final SequencedSet<Line> lines = new LinkedHashSet<>();

    private final Instant start;

    /** @param start earlier lines are ignored */
    ContainerLog(KubernetesClient client, Incident.Run run, Instant start, Consumer<Incident> errors) {
        this.client = client;
        this.run = run;
        this.start = start;
        this.errors = errors;
    }

    Incident.Run run() {
        return run;
    }

    /** Reads until the container ends. An open stream outlasts the deletion of the pod. */
    void follow() throws IOException, InterruptedException {
        read("&follow=true");
    }

    /** Reads what the container has logged until now. */
    void catchUp() throws IOException, InterruptedException {
        read("");
    }

    /** Reads the rest after the container was restarted. */
    void catchUpAfterRestart() throws IOException, InterruptedException {
        read("&previous=true");
    }

    private void read(String option) throws IOException, InterruptedException {
        String path = "api/v1/namespaces/%s/pods/%s/log?container=%s&timestamps=true&sinceTime=%s%s"
                .formatted(run.namespace(), run.pod(), run.container(), readUntil(), option);
        HttpClient http = client.getHttpClient();
        HttpRequest request = http.newHttpRequestBuilder()
                .uri(URLUtils.join(client.getMasterUrl().toString(), path))
                .forStreaming()
                .build();
        var answer = http.sendAsync(request, InputStream.class);
        HttpResponse<InputStream> response;
        try {
            response = answer.get(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("can't read the log of " + run, e);
        } finally {
            answer.cancel(true);
        }
        try (BufferedReader body = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            if (!response.isSuccessful()) {
                throw new IOException("can't read the log of " + run + ": " + body.readLine());
            }
            for (String line = body.readLine(); line != null; line = body.readLine()) {
                add(line);
            }
        }
    }

    private synchronized Instant readUntil() {
        return (lines.isEmpty() ? start : lines.getLast().time()).truncatedTo(ChronoUnit.SECONDS);
    }

    private void add(String stamped) throws IOException {
        String[] parts = stamped.split(" ", 2);
        Line line;
        try {
            line = new Line(OffsetDateTime.parse(parts[0]).toInstant(), parts.length > 1 ? parts[1] : "");
        } catch (DateTimeParseException e) {
            // The kubelet writes its own failures into the answer, without a time.
            throw new IOException("can't read the log of " + run + ": " + stamped, e);
        }
        if (!line.time().isBefore(start) && keep(line) && ErrorLines.isError(line.text())) {
            errors.accept(new Incident.LoggedError(run, line.time(), line.text()));
        }
    }

    /** Returns whether the line is new. */
    private synchronized boolean keep(Line line) {
        if (lines.size() > KEPT_LINES) {
            lines.removeFirst();
        }
        return lines.add(line);
    }

    /** Returns an error with its stack trace, or the last lines before an exit. */
    synchronized List<String> linesOf(Incident incident) {
        return switch (incident) {
            case Incident.Exit _ ->
                lines.stream()
                        .skip(Math.max(0, lines.size() - SHOWN_LINES))
                        .map(Line::text)
                        .toList();
            case Incident.LoggedError error -> {
                Line first = new Line(error.time(), error.line());
                Stream<String> trace = lines.stream()
                        .dropWhile(line -> !line.equals(first))
                        .skip(1)
                        .map(Line::text)
                        .takeWhile(ErrorLines::isPartOfStackTrace);
                yield Stream.concat(Stream.of(error.line()), trace)
                        .limit(SHOWN_LINES)
                        .toList();
            }
        };
    }
}
