package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.namespaces.AmountText;
import io.groupmembership.cli.namespaces.NamespacesCommand;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces.Usage;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Warns before the limit of a namespace refuses requests. */
final class NamespaceCheck {
    private static final int MAX_WARNINGS = 10;

    private NamespaceCheck() {}

    static List<Finding> run(ApiClient client) {
        List<Usage> namespaces;
        try {
            namespaces = NamespacesCommand.all(client);
        } catch (CliFailure e) {
            // the other checks don't need this right
            return List.of();
        }
        return namespaces.stream()
                .flatMap(one -> Arrays.stream(NamespaceLimit.values()).flatMap(limit -> warning(one, limit)))
                .limit(MAX_WARNINGS)
                .toList();
    }

    private static Stream<Finding> warning(Usage namespace, NamespaceLimit limit) {
        long used = namespace.used().getOrDefault(limit.word(), 0L);
        Long max = namespace.limits().get(limit.word());
        return max == null || 100 * used / Math.max(1, max) < LimitsCheck.WARNING_PERCENT
                ? Stream.empty()
                : Stream.of(Finding.warning(
                        "namespace " + namespace.namespace() + " has " + AmountText.text(limit, used) + " of its "
                                + AmountText.text(limit, max) + " " + limit.unit(),
                        "gm namespaces shows what all of them use, and gm limits what they may use"));
    }
}
