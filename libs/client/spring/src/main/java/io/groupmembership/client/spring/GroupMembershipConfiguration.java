package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/**
 * Creates the client and {@link Leadership}, even without a cluster, so that an application's tests can start. The
 * health indicator exists only in a pod, or if nodes or an agent are set.
 */
@AutoConfiguration
@Conditional(ClusterConfiguredCondition.OrNotDisabled.class)
@EnableConfigurationProperties(GroupDiscoveryProperties.class)
public class GroupMembershipConfiguration {
    @Bean
    @ConditionalOnMissingBean
    MembershipClient groupMembershipClient(GroupDiscoveryProperties properties) {
        return properties.client();
    }

    @Bean
    @ConditionalOnProperty(name = "groupmembership.leadership.enabled", matchIfMissing = true)
    Leadership groupMembershipLeadership(MembershipClient client, ConfigurableApplicationContext context) {
        Duration runnerWait = Binder.get(context.getEnvironment())
                .bind(Leadership.RUNNER_WAIT, Duration.class)
                .orElse(Duration.ofMinutes(1));
        if (runnerWait.isNegative()) {
            throw new IllegalArgumentException(Leadership.RUNNER_WAIT + ": must not be negative");
        }
        return new Leadership(client, context, runnerWait);
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(ClusterConfiguredCondition.class)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class Health {
        @Bean
        @ConditionalOnEnabledHealthIndicator("groupmembership")
        MembershipHealth groupMembershipHealthIndicator(
                MembershipClient client, ObjectProvider<WatchedGroups> discovery) {
            return new MembershipHealth(client, discovery);
        }
    }
}
