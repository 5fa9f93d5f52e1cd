package io.groupmembership.client.spring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Has no condition: otherwise a missing setting would let {@link LeaderOnly} methods run in every instance. */
@AutoConfiguration
class LeaderOnlyConfiguration {
    private LeaderOnlyConfiguration() {}

    @Bean
    static LeaderOnlyPostProcessor groupMembershipLeaderOnly(
            ObjectProvider<Leadership> leadership, ConfigurableListableBeanFactory beans) {
        return new LeaderOnlyPostProcessor(leadership, beans);
    }
}
