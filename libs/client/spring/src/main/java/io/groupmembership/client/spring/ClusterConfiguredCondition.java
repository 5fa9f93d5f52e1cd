package io.groupmembership.client.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if nodes or an agent are configured, so that the library stays out of the way in an application's own tests.
 */
final class ClusterConfiguredCondition extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        // ahead-of-time processing fixes the conditions on a build machine, which knows no cluster
        return outcome(context.getEnvironment(), Boolean.getBoolean("spring.aot.processing"));
    }

    /** Matches unless the library is switched off. */
    static final class OrNotDisabled extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return outcome(context.getEnvironment(), true);
        }
    }

    /** Evaluates the condition again at run time. */
    static boolean holdsIn(Environment environment) {
        return outcome(environment, false).isMatch();
    }

    private static ConditionOutcome outcome(Environment environment, boolean isPresumed) {
        Binder binder = Binder.get(environment);
        // only a binder finds a YAML list
        List<String> servers = binder.bind("groupmembership.servers", Bindable.listOf(String.class))
                .orElseGet(List::of);
        boolean known = isPresumed
                || !servers.isEmpty()
                || binder.bind("groupmembership.agent", String.class).isBound()
                || Stream.of("GM_SERVER", "GM_AGENT").anyMatch(name -> System.getenv(name) != null)
                || CloudPlatform.KUBERNETES.isActive(environment);
        boolean enabled = binder.bind("groupmembership.enabled", Boolean.class).orElseGet(() -> known);
        return enabled
                ? ConditionOutcome.match()
                : ConditionOutcome.noMatch(
                        known
                                ? "groupmembership.enabled is false"
                                : "neither groupmembership.servers nor an agent is set, and this is no pod");
    }
}
