package io.groupmembership.node;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.node.identity.IdentityException;
import java.time.Duration;

/** Rejects settings that have the right type but an impossible value. */
final class SettingsCheck {
    private SettingsCheck() {}

    /** @throws IdentityException with the name of the first invalid setting */
    static void check(NodeSettings settings) {
        positive("gm.request-timeout", settings.requestTimeout());
        positive("gm.election-timeout", settings.electionTimeout());
        positive("gm.queue-capacity", settings.queueCapacity());
        positive("gm.snapshot-entries", settings.snapshotEntries());
        positive("gm.max-watchers", settings.maxWatchers());
        settings.maxFormatLevel().ifPresent(SettingsCheck::formatLevel);
        if (settings.secretsGrace().isNegative()) {
            throw new IdentityException("gm.secrets-grace must not be negative");
        }
    }

    private static void formatLevel(int level) {
        if (level < FormatLevel.LEVEL_1.number() || level > FormatLevel.LATEST.number()) {
            throw new IdentityException("gm.max-format-level must be " + FormatLevel.LEVEL_1.number() + " to "
                    + FormatLevel.LATEST.number() + ", the levels that this release knows, not " + level);
        }
    }

    private static void positive(String name, Duration value) {
        if (value.toMillis() < 1) {
            throw new IdentityException(name + " must be at least 1ms, not " + value);
        }
    }

    private static void positive(String name, long value) {
        if (value < 1) {
            throw new IdentityException(name + " must be 1 or more, not " + value);
        }
    }
}
