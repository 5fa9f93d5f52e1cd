package io.groupmembership.node;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.node.identity.InvalidSetupException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Rejects settings that have the right type but an impossible value. */
final class SettingsCheck {
    private static final List<String> DURATIONS =
            List.of("gm.election-timeout", "gm.node-timeout", "gm.request-timeout", "gm.secrets-grace", "gm.tick");
    private static final List<String> NAMES_AND_PATHS = List.of(
            "gm.node-id",
            "gm.host",
            "gm.bind",
            "gm.machine",
            "gm.access",
            "gm.cluster-file",
            "gm.data-dir",
            "gm.secrets-file",
            "gm.tls-dir",
            "gm.policy-file",
            "gm.kubernetes-credentials");

    private SettingsCheck() {}

    /**
     * Refuses settings that would be read with another meaning than their author's. Call this before any is used.
     *
     * @param written gives a setting as it was written
     */
    static void checkText(Function<String, Optional<String>> written) {
        for (String name : NAMES_AND_PATHS) {
            written.apply(name).stream()
                    .flatMapToInt(String::chars)
                    .filter(Character::isISOControl)
                    .findFirst()
                    .ifPresent(character -> {
                        throw new InvalidSetupException(
                                "%s has the control character U+%04X: remove it, and save the settings with Unix line ends"
                                        .formatted(name, character));
                    });
        }
        for (String name : DURATIONS) {
            written.apply(name)
                    .map(String::strip)
                    .filter(value -> value.matches("\\+?0*[1-9][0-9]*"))
                    .ifPresent(value -> {
                        throw new InvalidSetupException(
                                name + "=" + value + " has no unit: write " + value + "ms or " + value + "s");
                    });
        }
    }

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
