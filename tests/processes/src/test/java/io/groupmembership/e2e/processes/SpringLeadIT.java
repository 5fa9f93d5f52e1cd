package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.client.spring.LeaderOnly;
import io.groupmembership.client.spring.Leadership;
import io.groupmembership.e2e.client.StartedResources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** How a Spring application hears of the lead, and what a handover waits for. */
@ExtendWith(StartedResources.class)
@Tag("long")
class SpringLeadIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @EnableAutoConfiguration
    static class Listening {
        final List<Object> events = new CopyOnWriteArrayList<>();

        @EventListener({Leadership.Gained.class, Leadership.Lost.class})
        void on(Object event) {
            events.add(event);
        }

        void awaitEvents(Class<?>... types) {
            await().atMost(ProcessCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(events).hasExactlyElementsOfTypes(types));
        }
    }

    private static ConfigurableApplicationContext spring(Handover group, Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("groupmembership.agent=" + group.agent())
                .properties(properties)
                .run();
    }

    static class Failing extends Listening {
        @Order(0)
        @EventListener({Leadership.Gained.class, Leadership.Lost.class})
        void fail() {
            throw new IllegalStateException("expected by the test");
        }
    }

    @Test
    void aListenerThatFailsKeepsNoEventFromTheOthersAndTheNextMemberWaits() throws Exception {
        Handover group = Handover.prepare(cluster, directory, "failing");
        try (ConfigurableApplicationContext spring = spring(group, Failing.class)) {
            Listening application = spring.getBean(Listening.class);
            application.awaitEvents(Leadership.Gained.class);

            group.drainLeader();

            application.awaitEvents(Leadership.Gained.class, Leadership.Lost.class);
            group.assertLeadStays();
        }
    }

    static class WithOwnMulticaster extends Listening {
        @Bean
        static SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(task -> Thread.ofVirtual().start(task));
            return multicaster;
        }

        final Gate stopping = new Gate();

        @EventListener(Leadership.Lost.class)
        void stop() throws InterruptedException {
            stopping.pass();
        }
    }

    @Test
    void aHandoverWaitsForTheListenersAlthoughOtherEventsAreAsynchronous() throws Exception {
        Handover group = Handover.prepare(cluster, directory, "multicaster");
        try (ConfigurableApplicationContext spring = spring(group, WithOwnMulticaster.class)) {
            WithOwnMulticaster application = spring.getBean(WithOwnMulticaster.class);
            application.awaitEvents(Leadership.Gained.class);

            group.drainLeader();

            application.stopping.awaitArrival();
            group.assertLeadStays();
            application.stopping.open();
            group.awaitNextLeader();
        }
    }

    static class Migrating extends Listening {
        @Bean
        ApplicationRunner migration() {
            return _ -> await("no event during the runner")
                    .during(Duration.ofSeconds(1))
                    .until(events::isEmpty);
        }
    }

    static class NeverReady extends Listening {
        @Bean
        ApplicationRunner work() {
            return _ -> awaitEvents(Leadership.Gained.class);
        }
    }

    @Test
    void theFirstEventWaitsForTheRunnersButNotForever() throws Exception {
        Handover group = Handover.prepare(cluster, directory, "runners");
        String forever = "groupmembership.leadership.runner-wait=1h";
        try (ConfigurableApplicationContext spring = spring(group, Migrating.class, forever)) {
            spring.getBean(Listening.class).awaitEvents(Leadership.Gained.class);
        }

        spring(group, NeverReady.class, "groupmembership.leadership.runner-wait=100ms")
                .close();

        // without SpringApplication, there are no runners, and nobody says that the application is ready
        try (AnnotationConfigApplicationContext plain = new AnnotationConfigApplicationContext()) {
            plain.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "test",
                            Map.of(
                                    "groupmembership.agent",
                                    group.agent(),
                                    "groupmembership.leadership.runner-wait",
                                    "1h")));
            plain.register(Listening.class);
            plain.refresh();
            plain.getBean(Listening.class).awaitEvents(Leadership.Gained.class);
        }
    }

    @EnableAsync
    @EnableScheduling
    static class Scheduling extends Listening {
        @Bean
        Gate gate() {
            return new Gate();
        }

        @Bean
        Job job(Gate gate) {
            return new Job(gate);
        }
    }

    static class Job {
        private final Gate gate;

        Job(Gate gate) {
            this.gate = gate;
        }

        /** The handover must wait for the work, and not only until it has been passed to another thread. */
        @Async
        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void run() throws InterruptedException {
            gate.pass();
        }
    }

    @Test
    void aHandoverWaitsForAScheduledCallAndNoneFollows() throws Exception {
        Handover group = Handover.prepare(cluster, directory, "scheduled");
        try (ConfigurableApplicationContext spring = spring(group, Scheduling.class)) {
            Gate gate = spring.getBean(Gate.class);
            gate.awaitArrival();

            group.drainLeader();

            spring.getBean(Listening.class).awaitEvents(Leadership.Gained.class, Leadership.Lost.class);
            group.assertLeadStays();
            gate.open();
            group.awaitNextLeader();
            int calls = gate.arrivals.get();
            await("no further call").during(Duration.ofSeconds(1)).until(() -> gate.arrivals.get() == calls);
        }
    }

    @Test
    void aShutdownWaitsForTheRunningCallAndThenLetsTheNextMemberLead() throws Exception {
        Handover group = Handover.prepare(cluster, directory, "closing");
        try (ConfigurableApplicationContext spring = spring(group, Scheduling.class)) {
            Gate gate = spring.getBean(Gate.class);
            Listening application = spring.getBean(Listening.class);
            gate.awaitArrival();

            Thread closing = Thread.ofPlatform().start(spring::close);
            application.awaitEvents(Leadership.Gained.class, Leadership.Lost.class);
            group.drainLeader();

            group.assertLeadStays();
            assertThat(closing.isAlive()).isTrue();
            gate.open();
            assertThat(closing.join(ProcessCluster.TIMEOUT)).isTrue();
            group.awaitNextLeader();
        }
    }

    /** Holds a thread until the test lets it go. */
    static final class Gate {
        private final AtomicInteger arrivals = new AtomicInteger();
        private final CountDownLatch opened = new CountDownLatch(1);

        void pass() throws InterruptedException {
            arrivals.incrementAndGet();
            assertThat(opened.await(ProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }

        void awaitArrival() {
            await().atMost(ProcessCluster.TIMEOUT).until(() -> arrivals.get() > 0);
        }

        void open() {
            opened.countDown();
        }
    }
}
