package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.tls.CertificateLife;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Warns hourly once the agent's certificate should have been renewed. It is used by one thread only. */
public final class CertificateWarning {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration REPEAT_INTERVAL = Duration.ofHours(1);

    private final TlsFiles files;
    private final ErrorLog errors;
    private @Nullable ReloadingTls tls;
    private String lastWarning = "";
    private Instant warnedAt = Instant.EPOCH;

    public CertificateWarning(TlsFiles files, ErrorLog errors) {
        this.files = files;
        this.errors = errors;
    }

    /** Starts the checks. They wait for the first join, so that they don't delay it. */
    public WorkerThread start(LockedAgentState state) {
        return new WorkerThread("certificate", () -> {
            state.await(agent -> agent.lifecycle().admission());
            while (true) {
                check(Instant.now());
                Thread.sleep(POLL_INTERVAL);
            }
        });
    }

    public void check(Instant now) {
        life().flatMap(life -> life.warning(now))
                .filter(warning -> !warning.equals(lastWarning) || now.isAfter(warnedAt.plus(REPEAT_INTERVAL)))
                .ifPresent(warning -> {
                    lastWarning = warning;
                    warnedAt = now;
                    errors.warn(
                            "warning: the certificate " + files.certificate().orElseThrow() + " " + warning
                                    + ": renew it, for example with gm certs renew");
                });
    }

    /** Ignores unusable files, because the transport reports them. */
    private Optional<CertificateLife> life() {
        try {
            ReloadingTls current = tls == null ? ReloadingTls.of(files, _ -> {}) : tls;
            tls = current;
            return current.start().flatMap(start -> current.expiry().map(end -> new CertificateLife(start, end)));
        } catch (TlsException _) {
            return Optional.empty();
        }
    }
}
