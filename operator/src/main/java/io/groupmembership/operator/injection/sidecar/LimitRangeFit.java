package io.groupmembership.operator.injection.sidecar;

import static io.groupmembership.operator.injection.annotations.MemberPod.orEmpty;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.LimitRangeItem;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Changes the sidecar's amounts as little as possible, so that the LimitRanges of its namespace accept them. Kubernetes
 * fills in the amounts that the sidecar does not name.
 */
public final class LimitRangeFit {
    private static final Comparator<Quantity> BY_AMOUNT = Comparator.comparing(Quantity::getNumericalAmount);
    private static final BinaryOperator<Quantity> LARGER = BinaryOperator.maxBy(BY_AMOUNT);
    private static final BinaryOperator<Quantity> SMALLER = BinaryOperator.minBy(BY_AMOUNT);

    private LimitRangeFit() {}

    public static ResourceRequirements of(ResourceRequirements wanted, List<LimitRange> ranges) {
        Map<String, Quantity> requests = new TreeMap<>(wanted.getRequests());
        Map<String, Quantity> limits = new TreeMap<>(wanted.getLimits());
        List<LimitRangeItem> items = ranges.stream()
                .flatMap(range -> range.getSpec().getLimits().stream())
                .filter(item -> "Container".equals(item.getType()))
                .toList();
        for (Map<String, Quantity> amounts : List.of(requests, limits)) {
            for (LimitRangeItem item : items) {
                orEmpty(item.getMin())
                        .forEach((resource, min) ->
                                amounts.computeIfPresent(resource, (_, own) -> LARGER.apply(own, min)));
                orEmpty(item.getMax())
                        .forEach((resource, max) -> amounts.computeIfPresent(
                                resource, (_, own) -> SMALLER.apply(own, usable(resource, max))));
            }
        }
        items.forEach(item -> orEmpty(item.getMaxLimitRequestRatio()).forEach((resource, ratio) -> {
            Quantity limit = limits.get(resource);
            if (limit != null) {
                requests.computeIfPresent(resource, (_, own) -> LARGER.apply(own, divide(resource, limit, ratio)));
            }
        }));
        return new ResourceRequirementsBuilder()
                .withRequests(requests)
                .withLimits(limits)
                .build();
    }

    /** A refused pod says what is wrong, but a sidecar that runs out of memory would fail again and again. */
    private static Quantity usable(String resource, Quantity max) {
        return resource.equals("memory") ? LARGER.apply(max, new Quantity(SidecarResources.MIN_MEMORY)) : max;
    }

    /** Rounds up to thousandths of a core, or to bytes. */
    private static Quantity divide(String resource, Quantity limit, Quantity ratio) {
        BigDecimal amount = limit.getNumericalAmount()
                .divide(ratio.getNumericalAmount(), resource.equals("cpu") ? 3 : 0, RoundingMode.UP);
        return new Quantity(amount.toPlainString());
    }
}
