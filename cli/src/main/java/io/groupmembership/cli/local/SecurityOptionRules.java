package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides the options that apply whenever {@code gm up} starts a cluster again, saved as {@link SecurityOptions}. An
 * existing file in its directory can turn protection on. A missing file never turns it off: the start fails, and only
 * an explicit option removes protection.
 */
public final class SecurityOptionRules {
    private SecurityOptionRules() {}

    /** Which callers may do what. */
    public enum Access {
        OPEN,
        CERTIFICATE,
        POLICY;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The options of the command line; empty if not given. */
    public record Requested(Optional<Boolean> tls, Optional<Access> access) {
        static final Requested NOTHING = new Requested(Optional.empty(), Optional.empty());

        private boolean wants(Access wanted) {
            return access.equals(Optional.of(wanted));
        }

        private boolean wantsTls(boolean wanted) {
            return tls.equals(Optional.of(wanted));
        }
    }

    /**
     * @param directory the directory of the cluster, for the messages
     * @param saved the saved options
     * @param implied the options that the files in the directory imply
     * @throws CliFailure if a file is missing, or the options contradict each other or the files
     */
    public static SecurityOptions decide(
            ClusterDirectory directory, SecurityOptions saved, SecurityOptions implied, Requested requested) {
        boolean tls = tls(directory, saved, implied, requested);
        boolean policy = policy(directory, saved, implied, requested);
        if (!tls && (requested.wants(Access.POLICY) || requested.wants(Access.CERTIFICATE))) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--access " + requested.access().orElseThrow().word()
                            + ": requires --tls, because certificates identify the callers");
        }
        if (policy && requested.wantsTls(false)) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--no-tls: this cluster identifies its callers by certificates: add --access open to let everybody"
                            + " do everything");
        }
        boolean open = requested.access().map(Access.OPEN::equals).orElse(saved.open());
        return new SecurityOptions(tls, policy, tls && !policy && open);
    }

    private static boolean tls(
            ClusterDirectory directory, SecurityOptions saved, SecurityOptions implied, Requested requested) {
        Path files = directory.tls().certificates().path();
        if (requested.wantsTls(false) && implied.tls()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "--no-tls: the certificates of this cluster are in " + files
                            + ": move them away to continue in plain text");
        }
        if (saved.tls() && !implied.tls() && requested.tls().isEmpty()) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "this cluster uses TLS, but "
                            + directory.tls().certificates().bundleFile() + " is missing: restore " + files
                            + ", or use --tls to create new certificates, or --no-tls to continue in plain text");
        }
        return requested.tls().orElse(saved.tls() || implied.tls());
    }

    private static boolean policy(
            ClusterDirectory directory, SecurityOptions saved, SecurityOptions implied, Requested requested) {
        Path file = directory.policyFile();
        if (requested.access().isPresent() && !requested.wants(Access.POLICY) && implied.policy()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "--access " + requested.access().get().word() + ": this cluster has a policy in " + file
                            + ": move that file away to continue without it");
        }
        if (saved.policy() && !implied.policy() && requested.access().isEmpty()) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "this cluster limits its callers by a policy, but " + file + " is missing: restore it,"
                            + " or use --access policy to create one for administrators only, or --access open to let"
                            + " everybody do everything");
        }
        return requested.access().map(Access.POLICY::equals).orElse(saved.policy() || implied.policy());
    }
}
