package io.groupmembership.sidecar.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Reads the probes that the webhook has taken from the pod's containers. */
public final class ProbeJson {
    private ProbeJson() {}

    /** @param podHost for probes that name no host, as in a URL */
    public static List<DeclaredProbe> read(String text, String podHost) throws IOException {
        List<DeclaredProbe> probes = new ArrayList<>();
        try (JsonParser json = ClusterJson.parser(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))) {
            ClusterJson.expect(json.nextToken() == JsonToken.START_ARRAY);
            while (json.nextToken() != JsonToken.END_ARRAY) {
                probes.add(probe(new JsonFields(json), podHost));
            }
        } catch (IllegalArgumentException | NoSuchElementException e) {
            throw new IOException(e.getMessage(), e);
        }
        return List.copyOf(probes);
    }

    private static DeclaredProbe probe(JsonFields fields, String podHost) throws IOException {
        Optional<DeclaredProbe.Target> target = Optional.empty();
        Optional<String> scheme = fields.text("scheme");
        if (scheme.isPresent()) {
            URI url = URI.create(scheme.get() + "://" + fields.text("host").orElse(podHost) + ":"
                    + fields.number("port").orElseThrow() + fields.text("path").orElse(""));
            // a request is written in ISO 8859-1, and the kubelet sends UTF-8
            String headers = new String(
                    fields.text("headers").orElse("").getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            target = Optional.of(
                    new DeclaredProbe.Target(url.toString(), headers.lines().toList()));
        }
        return new DeclaredProbe(
                fields.text("container").orElseThrow(),
                DeclaredProbe.Kind.valueOf(fields.text("kind").orElseThrow().toUpperCase(Locale.ROOT)),
                target,
                Duration.ofSeconds(fields.number("delay").orElseThrow()),
                Duration.ofSeconds(fields.number("period").orElseThrow()),
                Duration.ofSeconds(fields.number("timeout").orElseThrow()),
                fields.number("successes").orElseThrow().intValue(),
                fields.number("failures").orElseThrow().intValue(),
                !fields.isTrue("optional"));
    }
}
