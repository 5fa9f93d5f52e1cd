package io.groupmembership.node.api;

import io.groupmembership.node.watch.FrequentReauthorizer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A {@link PolicyNode} where a caller may send {@value #CALLER_RATE} requests a second. */
public final class RateLimitedNode extends PolicyNode {
    static final int CALLER_RATE = 3;

    @Override
    public Map<String, String> getConfigOverrides() {
        Map<String, String> overrides = new HashMap<>(super.getConfigOverrides());
        overrides.put("gm.caller-rate", String.valueOf(CALLER_RATE));
        return overrides;
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        Set<Class<?>> alternatives = new HashSet<>(super.getEnabledAlternatives());
        alternatives.add(FrequentReauthorizer.class);
        return alternatives;
    }
}
