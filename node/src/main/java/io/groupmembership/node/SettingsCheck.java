package io.groupmembership.node;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.node.identity.InvalidSetupException;
import java.time.Duration;

/** Rejects settings that have the right type but an impossible value. */
final class SettingsCheck {
    private SettingsCheck() {}

    /** @throws InvalidSetupException with the name of the first invalid setting */
    static void check(NodeSettings settings) {
        requirePositive("gm.request-timeout", settings.requestTimeout());
        requirePositive("gm.election-timeout", settings.electionTimeout());
        requirePositive("gm.queue-capacity", settings.queueCapacity());
        requirePositive("gm.snapshot-entries", settings.snapshotEntries());
        requirePositive("gm.max-watchers", settings.maxWatchers());
        settings.maxFormatLevel().ifPresent(SettingsCheck::requireKnownFormatLevel);
        if (settings.secretsGrace().isNegative()) {
            throw new InvalidSetupException("gm.secrets-grace must not be negative");
        }
    }

    private static void requireKnownFormatLevel(int level) {
        if (level < FormatLevel.LEVEL_1.number() || level > FormatLevel.LATEST.number()) {
            throw new InvalidSetupException("gm.max-format-level must be " + FormatLevel.LEVEL_1.number() + " to "
                    + FormatLevel.LATEST.number() + ", the levels that this release knows, not " + level);
        }
    }

    private static void requirePositive(String name, Duration value) {
        if (value.toMillis() < 1) {
            throw new InvalidSetupException(name + " must be at least 1ms, not " + value);
        }
    }

    private static void requirePositive(String name, long value) {
        if (value < 1) {
            throw new InvalidSetupException(name + " must be 1 or more, not " + value);
        }
    }
}
