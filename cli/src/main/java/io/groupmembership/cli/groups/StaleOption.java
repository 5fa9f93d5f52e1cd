package io.groupmembership.cli.groups;

import io.groupmembership.client.http.Request;
import picocli.CommandLine.Option;

/** Whether to read the newest state, or the node's own copy. */
public final class StaleOption {
    @Option(
            names = "--stale",
            description = "Read the node's own copy, which may be out of date, without asking a majority.")
    private boolean stale;

    Request apply(Request request) {
        return stale ? request.query("consistency", "stale") : request;
    }
}
