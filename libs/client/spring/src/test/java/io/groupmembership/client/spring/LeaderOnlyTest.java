package io.groupmembership.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.client.MembershipClient;
import io.groupmembership.client.spring.other.InheritedJob;
import io.groupmembership.protocol.client.FakeAgent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;

/** The cases without an agent. {@code SpringLeadIT} has those with one. */
class LeaderOnlyTest {
    static class Job {
        @LeaderOnly
        void run() {
            throw new AssertionError("it has run without the lead");
        }
    }

    /** Collects the messages of one logger, which Spring's logging passes to that of the JDK. */
    private static List<String> logged(Class<?> source, Runnable action) {
        List<String> messages = new ArrayList<>();
        Logger logger = Logger.getLogger(source.getName());
        logger.setFilter(entry -> messages.add(entry.getMessage()));
        try {
            action.run();
        } finally {
            logger.setFilter(null);
        }
        return messages;
    }

    @ParameterizedTest
    @ValueSource(strings = {"groupmembership.enabled=false", "groupmembership.leadership.enabled=false"})
    void withoutLeadershipAMethodIsSkippedWithOneWarning(String property) {
        try (var spring = Applications.start(Job.class, "groupmembership.servers=127.0.0.1:7", property)) {
            Job job = spring.getBean(Job.class);

            assertThat(logged(LeaderOnly.class, job::run))
                    .singleElement()
                    .asString()
                    .contains("Job.run never runs");
            assertThat(logged(LeaderOnly.class, job::run)).isEmpty();
        }
    }

    @Test
    void withoutAnAgentTheStartWarns() {
        try (var spring = Applications.start(Job.class, "groupmembership.servers=127.0.0.1:7")) {
            spring.getBean(Job.class).run();

            assertThat(logged(Leadership.class, spring::start))
                    .singleElement()
                    .asString()
                    .contains("never leads", "GM_AGENT");
        }
    }

    static class Counting {
        private int runs;

        @LeaderOnly
        void run() {
            runs++;
        }

        int runs() {
            return runs;
        }
    }

    @Test
    void withoutAnySettingTheBeansExistAndNothingLeads() {
        try (var spring = Applications.start(Job.class)) {
            assertThat(spring.getBean(Leadership.class).isRunning()).isFalse();
            assertThat(spring.getBeansOfType(MembershipClient.class)).hasSize(1);
            assertThat(spring.getBeansOfType(MembershipHealth.class)).isEmpty();
            assertThat(spring.getBeansOfType(GroupDiscoveryClient.class)).isEmpty();
        }
    }

    @Test
    void aheadOfTimeProcessingKeepsAllBeans() {
        System.setProperty("spring.aot.processing", "true");
        try (var spring = Applications.start(Job.class)) {
            assertThat(spring.getBeansOfType(GroupDiscoveryClient.class)).hasSize(1);
            assertThat(spring.getBean(Leadership.class).isRunning()).isFalse();
        } finally {
            System.clearProperty("spring.aot.processing");
        }
    }

    @Test
    void aTestGivesTheLeadAndTheApplicationResigns() throws IOException {
        try (FakeAgent agent = FakeAgent.start();
                var spring = Applications.start(Counting.class, "groupmembership.agent=" + agent.uri())) {
            Counting job = spring.getBean(Counting.class);
            Leadership leadership = spring.getBean(Leadership.class);
            job.run();
            long token = agent.giveLead();
            assertThat(leadership.token()).contains(token);
            job.run();
            leadership.resign();
            job.run();
            assertThat(job.runs()).isOne();
        }
    }

    static class Starting implements InitializingBean, CommandLineRunner {
        @LeaderOnly
        @Override
        public void afterPropertiesSet() {}

        @LeaderOnly
        @Override
        public void run(String... arguments) {}

        @LeaderOnly
        @EventListener(ApplicationReadyEvent.class)
        void ready() {}

        @LeaderOnly
        @EventListener(Leadership.Gained.class)
        void gained() {}
    }

    @Test
    void methodsOfTheStartAreReportedWithAReplacement() {
        assertThat(logged(
                        LeaderOnly.class,
                        () -> Applications.start(Starting.class).close()))
                .hasSize(3)
                .allMatch(message -> message.contains("Leadership.Gained"))
                .anyMatch(message -> message.contains("afterPropertiesSet runs in every instance"))
                .anyMatch(message -> message.contains("run is skipped"))
                .anyMatch(message -> message.contains("ready is skipped"));
    }

    static class WithResult {
        @LeaderOnly
        Object run() {
            return this;
        }
    }

    static class Final {
        @LeaderOnly
        final void run() {}
    }

    static class Static {
        @LeaderOnly
        static void run() {}

        void other() {}
    }

    static class Private {
        @LeaderOnly
        @SuppressWarnings("UnusedMethod")
        private void run() {}
    }

    static class Inheriting extends InheritedJob {}

    @ParameterizedTest
    @ValueSource(classes = {WithResult.class, Final.class, Static.class, Private.class, Inheriting.class})
    void aMethodThatCannotBeGuardedStopsTheStart(Class<?> bean) {
        assertThatThrownBy(() -> Applications.start(bean))
                .rootCause()
                .hasMessageMatching("the @LeaderOnly method \\S+\\.run must .*");
    }
}
