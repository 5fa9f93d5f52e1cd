package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;

/**
 * Creates the discovery clients if the application has Spring Cloud. By default, it also turns off the load balancer's
 * cache.
 */
@AutoConfiguration(
        after = GroupMembershipConfiguration.class,
        beforeName = "org.springframework.cloud.loadbalancer.config.LoadBalancerCacheAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.cloud.client.discovery.DiscoveryClient")
@ConditionalOnDiscoveryEnabled
@Conditional(ClusterConfiguredCondition.class)
@Import(GroupMembershipConfiguration.class)
@PropertySource("classpath:io/groupmembership/client/spring/defaults.properties")
public class GroupDiscoveryConfiguration {
    @Bean
    GroupDiscoveryClient groupDiscoveryClient(MembershipClient client, GroupDiscoveryProperties properties) {
        return new GroupDiscoveryClient(client, properties.secure());
    }

    @Bean
    WatchedGroups groupMembershipWatchedGroups(GroupDiscoveryClient discovery) {
        return new WatchedGroups(discovery::problems, discovery::knows);
    }

    /**
     * If WebFlux is on the class path, the load balancer asks only reactive clients, even in a blocking application.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {
        @Bean
        ReactiveGroupDiscoveryClient reactiveGroupDiscoveryClient(GroupDiscoveryClient blocking) {
            return new ReactiveGroupDiscoveryClient(blocking);
        }
    }
}
