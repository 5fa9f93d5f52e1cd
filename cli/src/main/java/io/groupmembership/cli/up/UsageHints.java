package io.groupmembership.cli.up;

import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.show.ShellWord;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.tls.TlsFiles;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The commands to try once a cluster runs. Every line works as printed, so the lines include the directory or URLs of a
 * cluster that gm does not find by itself.
 */
final class UsageHints {
    private final ClusterDirectory directory;
    private final boolean isDefaultDirectory;
    private final String gm;

    /**
     * @param defaultDirectory the directory that {@code gm} uses by default
     * @param gm how to call gm here
     */
    UsageHints(ClusterDirectory directory, Path defaultDirectory, String gm) {
        this.directory = directory;
        this.isDefaultDirectory = directory.equals(new ClusterDirectory(defaultDirectory));
        this.gm = gm;
    }

    /** The command that stops the cluster. */
    String down() {
        return gm + " down" + data();
    }

    private String data() {
        return isDefaultDirectory ? "" : " --data " + quoted(directory.path());
    }

    /** @param detached whether it runs in the background, so that Ctrl-C can't stop it */
    List<String> lines(List<URI> urls, boolean detached) {
        List<String> lines = new ArrayList<>();
        lines.add("API at " + urls.stream().map(URI::toString).collect(Collectors.joining(", ")) + ", described at "
                + urls.getFirst() + "/q/openapi");
        lines.addAll(exports(urls));
        lines.add(detached ? "Try:" : "Try, in another terminal:");
        lines.add("  " + gm + " join demo --id a                join a group while this command runs");
        lines.add("  " + gm + " members demo                    the same view from every node");
        lines.add("  " + gm + " watch demo                      changes as they happen");
        lines.add("  " + gm + " ui                              open the web page in a browser");
        lines.add("  " + gm + " kv put greeting hello           a small key-value store");
        if (!detached) {
            lines.add("Ctrl-C stops it; the next " + gm + " up" + data() + " brings the state back.");
        }
        return lines;
    }

    private List<String> exports(List<URI> urls) {
        Optional<TlsFiles> tls = directory.tls().administrator();
        boolean found = isDefaultDirectory && urls.getFirst().getPort() == NodePorts.DEFAULT_BASE + 1;
        List<String> lines = new ArrayList<>();
        if (found && tls.isEmpty()) {
            return lines;
        }
        lines.add(
                found
                        ? "The nodes use TLS; gm finds the certificates by itself. For other programs:"
                        : "First set this in each terminal:");
        lines.add("  export GM_SERVER=" + urls.stream().map(URI::toString).collect(Collectors.joining(",")));
        tls.ifPresent(files -> {
            lines.add("  export GM_CA=" + quoted(files.ca()));
            files.certificate().ifPresent(file -> lines.add("  export GM_CERTIFICATE=" + quoted(file)));
            files.key().ifPresent(file -> lines.add("  export GM_KEY=" + quoted(file)));
            if (Files.exists(directory.policyFile())) {
                lines.add("The access policy is in " + directory.policyFile() + ".");
            }
        });
        return lines;
    }

    private static String quoted(Path path) {
        return ShellWord.of(path.toString());
    }
}
