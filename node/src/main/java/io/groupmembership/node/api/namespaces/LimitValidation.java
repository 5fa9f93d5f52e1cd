package io.groupmembership.node.api.namespaces;

import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.NamespaceLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the limits of a request before they are proposed. */
final class LimitValidation {
    private LimitValidation() {}

    static List<NamespaceLimitSetting> settings(NamespaceLimits request) {
        List<NamespaceLimitSetting> settings = new ArrayList<>();
        if (request.defaults() != null) {
            add(settings, "defaults", NamespaceLimitSetting.DEFAULTS, request.defaults());
        }
        if (request.namespaces() != null) {
            if (request.namespaces().size() > NamespaceLimit.MAX_NAMESPACES) {
                throw Problems.invalidField(
                        "namespaces", "must have at most " + NamespaceLimit.MAX_NAMESPACES + " entries");
            }
            request.namespaces().forEach((namespace, limits) -> {
                Names.namespaceProblem(namespace).ifPresent(phrase -> {
                    throw Problems.invalidField("namespaces", "has a name that " + phrase);
                });
                if (limits == null) {
                    throw Problems.invalidField("namespaces." + namespace, "must be an object");
                }
                add(settings, "namespaces." + namespace, namespace, limits);
            });
        }
        return settings;
    }

    private static void add(
            List<NamespaceLimitSetting> settings, String field, String namespace, Map<String, @Nullable Long> limits) {
        limits.forEach((word, max) -> {
            NamespaceLimit limit = NamespaceLimit.of(word).orElseThrow(() -> Problems.unknownField(field + "." + word));
            if (max != null && max < 0) {
                throw Problems.invalidField(field + "." + word, "must be 0 or more, not " + max);
            }
            settings.add(new NamespaceLimitSetting(namespace, limit, max == null ? NamespaceLimitSetting.NONE : max));
        });
    }
}
