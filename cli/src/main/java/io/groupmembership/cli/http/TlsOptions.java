package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which CAs to trust, and how this caller identifies itself. */
public final class TlsOptions {
    /** The heading of these options in a command's help. */
    public static final String HEADING = "%nTLS and credentials:%n";

    private static final String HTTP = "http://";

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "The CAs to trust (PEM). Default: $GM_CA, else the CA of gm up.")
    private Optional<Path> ca = Optional.empty();

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            description = "The client certificate (PEM). Default: $GM_CERTIFICATE, else that of gm up.")
    private Optional<Path> certificate = Optional.empty();

    @Option(names = "--key", paramLabel = "FILE", description = "Its private key (PEM). Default: $GM_KEY.")
    private Optional<Path> key = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A bearer token, read for each request; - is standard input. Default: $GM_TOKEN_FILE.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            description =
                    "The name in the servers' certificates, if it is not the host of the URL. Default: $GM_SERVER_NAME.")
    private Optional<String> serverName = Optional.empty();

    /**
     * Creates the connector for the servers.
     *
     * @param local the credentials of a cluster found on this machine, if any; they replace options that are not given
     */
    public Connector connector(Invocation invocation, Optional<TlsFiles> local) {
        Optional<Path> token = given(invocation, tokenFile, "GM_TOKEN_FILE");
        Optional<Path> certificateFile = given(invocation, certificate, "GM_CERTIFICATE");
        Optional<Path> keyFile = given(invocation, key, "GM_KEY");
        if (certificateFile.isPresent() != keyFile.isPresent()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    certificateFile.isPresent()
                            ? "--key: is required with --certificate"
                            : "--certificate: is required with --key");
        }
        Optional<Path> trusted = given(invocation, ca, "GM_CA").or(() -> local.map(TlsFiles::ca));
        if (trusted.isEmpty() && certificateFile.isPresent()) {
            throw new CliFailure(ExitCode.USAGE, "--ca: is required with --certificate");
        }
        boolean hasOwnCredentials = certificateFile.isPresent() || token.isPresent();
        Optional<TlsFiles> files = trusted.map(file -> hasOwnCredentials
                ? new TlsFiles(file, certificateFile, keyFile)
                : new TlsFiles(file, local.flatMap(TlsFiles::certificate), local.flatMap(TlsFiles::key)));
        return new Connector(
                files,
                serverName.or(() -> invocation.nameVariable("GM_SERVER_NAME")),
                token.map(file -> token(invocation, file)));
    }

    /**
     * Creates the connector for admin ports, whose addresses may begin with {@code http://}. A token then goes to all nodes
     * of that cluster unencrypted. {@link #withoutHttp} gives the host and port of each address.
     */
    public Connector adminConnector(Invocation invocation, String option, List<String> addresses) {
        Connector connector = connector(invocation, Optional.empty());
        List<String> plain =
                addresses.stream().filter(text -> text.startsWith(HTTP)).toList();
        if (plain.isEmpty()) {
            return connector;
        }
        // this refuses a CA
        List<URI> _ = ServerList.parse(option, String.join(",", plain), connector);
        return plain.equals(addresses) ? connector.allowingPlainToken() : connector;
    }

    /** Removes {@code http://} from the address of an admin port. */
    public static String withoutHttp(String address) {
        return address.startsWith(HTTP) ? address.substring(HTTP.length()) : address;
    }

    /** Reads the file again for each request. Standard input, or a pipe, is read only once. */
    private static Supplier<String> token(Invocation invocation, Path file) {
        if (!file.toString().equals("-") && (!Files.exists(file) || Files.isRegularFile(file))) {
            return () -> read(invocation, file);
        }
        AtomicReference<@Nullable String> known = new AtomicReference<>();
        return () -> {
            synchronized (known) {
                String token = known.get();
                if (token == null) {
                    token = read(invocation, file);
                    known.set(token);
                }
                return token;
            }
        };
    }

    private static String read(Invocation invocation, Path file) {
        try (InputStream in = file.toString().equals("-") ? invocation.in() : Files.newInputStream(file)) {
            return SavedText.token(SmallFile.read(in, SmallFile.MOST_TOKEN_KIB));
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, "--token-file: " + file + ": " + UnreadableFile.reason(e));
        }
    }

    /** Whether any of these options is given. */
    public boolean isGiven() {
        return ca.isPresent() || serverName.isPresent() || hasCredentials();
    }

    /** Whether an option says who the caller is. */
    public boolean hasCredentials() {
        return certificate.isPresent() || key.isPresent() || tokenFile.isPresent();
    }

    private static Optional<Path> given(Invocation invocation, Optional<Path> option, String variable) {
        return option.or(() -> invocation.nameVariable(variable).map(Path::of));
    }
}
