package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.groupmembership.client.GroupWatch;
import io.groupmembership.client.KeyValues;
import io.groupmembership.client.KeyWatch;
import io.groupmembership.client.MembershipClient;
import io.groupmembership.client.NotLeaderException;
import io.groupmembership.client.RefusedException;
import io.groupmembership.client.spring.LeaderOnly;
import io.groupmembership.client.spring.Leadership;
import io.groupmembership.client.stork.GroupmembershipConfiguration;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.testing.FreePorts;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.ServiceDefinition;
import io.smallrye.stork.api.ServiceInstance;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

/** The libraries for applications, in front of real nodes and agents. */
@ExtendWith(StartedResources.class)
class LibrariesIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    /** An application of somebody else. */
    @EnableAutoConfiguration
    static class SpringApplication {
        final List<Object> events = new CopyOnWriteArrayList<>();

        @EventListener({Leadership.Gained.class, Leadership.Lost.class})
        void on(Object event) {
            events.add(event);
        }
    }

    static class Job {
        @LeaderOnly
        void run(Executable work) throws Throwable {
            work.execute();
        }
    }

    private static ConfigurableApplicationContext spring(String... properties) {
        return new SpringApplicationBuilder(SpringApplication.class, Job.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(properties)
                .run();
    }

    private static MembershipClient client() {
        return MembershipClient.builder()
                .servers(nodes())
                .timeout(ProcessCluster.TIMEOUT)
                .build();
    }

    private static Health health(ConfigurableApplicationContext spring) {
        return Objects.requireNonNull(spring.getBean("groupMembershipHealthIndicator", HealthIndicator.class)
                .health());
    }

    private static List<ServiceInstance> instances(Stork stork) {
        return stork.getService("shop").getInstances().await().atMost(Duration.ofSeconds(10));
    }

    private static List<URI> nodes() {
        return cluster.apis().stream().map(NodeApi::base).toList();
    }

    @Test
    void anApplicationFollowsItsGroupAndKnowsWhetherItLeads() throws Exception {
        Group group = new Group(cluster, "followed").withPolicy(Group.QUICK);
        int port = FreePorts.next();
        URI agent = URI.create("http://127.0.0.1:" + port);
        AgentProcess first =
                AgentProcess.join(directory, cluster.urls(), group.name(), "a", "--listen", "127.0.0.1:" + port);
        long incarnation = first.incarnation();
        List<Long> views = new CopyOnWriteArrayList<>();
        try (GroupWatch watch = GroupWatch.ofAgent(agent);
                Lease lease = Lease.of(agent)) {
            watch.onChange(view -> views.add(view.view()));
            await("it leads").until(() -> lease.leadership().isPresent());
            assertThat(lease.leadership()).contains(incarnation);
            assertThat(watch.awaitView(ProcessCluster.TIMEOUT).members()).hasSize(1);

            AgentProcess second = AgentProcess.join(directory, cluster.urls(), group.name(), "b");
            second.incarnation();
            await("the other one is seen")
                    .until(() -> watch.view().orElseThrow().members().size() == 2);
            second.kill();
            await("its end is seen")
                    .until(() -> watch.view().orElseThrow().members().size() == 1);

            assertThat(watch.leader())
                    .hasValueSatisfying(leader -> assertThat(leader.memberId()).isEqualTo("a"));
            // The watch shows a view just before it calls its listeners.
            long last = watch.view().orElseThrow().view();
            await("the listener is told").until(() -> views.contains(last));
            assertThat(views).isSorted().doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(3);
        }
    }

    @Test
    void storkAndSpringFindTheMembersThatAreToGetWork() throws Exception {
        Group group = new Group(cluster, "shop").withPolicy(Group.SLOW_HEARTBEATS);
        NodeApi node = cluster.apis().getFirst();
        group.join(node, "one", "127.0.0.1:9001", "tcp");
        group.join(node, "two", "127.0.0.1:9002", "tcp");
        assertThat(node.post(group.member("two"), Map.of("drained", true)).status())
                .isEqualTo(200);
        group.join(node, "three", "127.0.0.1:9003", "tcp");
        assertThat(node.post(group.member("three"), Map.of("ready", false)).status())
                .isEqualTo(200);
        String servers = String.join(",", nodes().stream().map(URI::toString).toList());

        Stork.initialize();
        Stork stork = Stork.getInstance()
                .defineIfAbsent("shop", ServiceDefinition.of(new GroupmembershipConfiguration().withServers(servers)));
        ServiceInstance one = instances(stork).getFirst();
        assertThat(instances(stork)).containsExactly(one);
        assertThat(one.getPort()).isEqualTo(9001);
        node.post(group.member("one"), Map.of("metadata", Map.of("zone", "b")));
        await().until(() -> instances(stork).getFirst().getLabels().equals(Map.of("zone", "b")));
        assertThat(instances(stork).getFirst().getId()).isNotEqualTo(one.getId());
        Stork.shutdown();

        try (ConfigurableApplicationContext spring = spring("groupmembership.servers=" + servers)) {
            DiscoveryClient discovery = spring.getBean(DiscoveryClient.class);
            assertThat(discovery.getServices()).contains("shop");
            assertThat(discovery.getInstances("Not.A.Group")).isEmpty();
            assertThat(discovery.getInstances("shop"))
                    .singleElement()
                    .satisfies(
                            instance -> assertThat(instance.getUri()).isEqualTo(URI.create("http://127.0.0.1:9001")));
        }
    }

    @Test
    void springsBalancerFollowsADrainWithWebFluxAndAListOfServers() throws Exception {
        Group group = new Group(cluster, "balanced").withPolicy(Group.SLOW_HEARTBEATS);
        group.join(cluster.apis().getFirst(), "four", "127.0.0.1:9001", "tcp");
        group.join(cluster.apis().getFirst(), "six", "[::1]:9002", "tcp");
        client().drain("balanced", "six");

        // with its cache, the balancer would keep a member for an hour
        try (ConfigurableApplicationContext spring =
                spring("groupmembership.servers[0]=" + nodes().getFirst(), "spring.cloud.loadbalancer.cache.ttl=1h")) {
            LoadBalancerClient balancer = spring.getBean(LoadBalancerClient.class);
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(balancer.choose("balanced").getUri()).hasToString("http://127.0.0.1:9001"));

            client().undrain("balanced", "six");
            client().drain("balanced", "four");

            await().untilAsserted(() -> assertThat(
                            Stream.generate(() -> balancer.choose("balanced")).limit(4))
                    .allSatisfy(instance -> assertThat(instance.getUri()).hasToString("http://[::1]:9002")));
            assertThat(health(spring).getStatus()).isEqualTo(Status.UP);
        }
    }

    @Test
    void springTellsAnApplicationWhenItLeadsAndWhenItsAgentIsGone() throws Exception {
        String listen = "127.0.0.1:" + FreePorts.next();
        AgentProcess agent = AgentProcess.join(directory, cluster.urls(), "leading", "a", "--listen", listen);
        long token = agent.incarnation();

        try (ConfigurableApplicationContext spring = spring("groupmembership.agent=http://" + listen)) {
            List<Object> events = spring.getBean(SpringApplication.class).events;
            await().until(() -> events.equals(List.of(new Leadership.Gained(token))));
            assertThat(spring.getBean(Leadership.class).token()).contains(token);
            assertThat(spring.getBean(DiscoveryClient.class).getInstances("leading"))
                    .hasSize(1);
            assertThat(health(spring).getStatus()).isEqualTo(Status.UP);

            client().drain("leading", "a");

            await().until(() -> events.equals(List.of(new Leadership.Gained(token), new Leadership.Lost(token))));
            agent.kill();
            await().until(() -> health(spring).getDetails().containsKey("notFollowed"));
            assertThat(health(spring).getStatus()).isEqualTo(Status.DOWN);
            assertThat(health(spring).getDetails().get("error")).asString().contains(listen + ": can't connect");
        }
    }

    @Test
    void aMethodRunsOnlyOnTheLeaderAndAHandoverWaitsForIt() throws Throwable {
        Handover group = Handover.prepare(cluster, directory, "jobs");
        try (ConfigurableApplicationContext spring = spring("groupmembership.agent=" + group.agent())) {
            Job job = spring.getBean(Job.class);
            List<Object> events = spring.getBean(SpringApplication.class).events;
            await().atMost(ProcessCluster.TIMEOUT).until(() -> !events.isEmpty());

            job.run(() -> {
                group.drainLeader();
                await().atMost(ProcessCluster.TIMEOUT).until(() -> events.contains(new Leadership.Lost(group.token())));
                group.assertLeadStays();
            });

            group.awaitNextLeader();
            job.run(() -> fail("it has run without the lead"));
        }
    }

    @Test
    void anAgentPassesOnGroupsAndKeysOfItsNamespace() throws Exception {
        String listen = "127.0.0.1:" + FreePorts.next();
        long token = AgentProcess.join(
                        directory,
                        cluster.urls(),
                        "passing",
                        "a",
                        "--namespace",
                        "mall",
                        "--listen",
                        listen,
                        "--pass-through")
                .incarnation();
        MembershipClient client = MembershipClient.builder().agent(listen).build();
        KeyValues direct = KeyValues.ofNodes(nodes(), "mall");
        byte[] value = new byte[Limits.VALUE_BYTES];
        new Random(1).nextBytes(value);

        long version = client.keys().ifLeader("passing", token).put("a/b", value);

        assertThat(client.keys().get("a/b")).contains(new KeyValues.Entry("a/b", value, version));
        assertThat(client.keys().list("a/")).isEqualTo(direct.list("a/")).hasSize(1);
        assertThat(client.keys().compareAndSet("a/b", KeyValues.ABSENT, value)).isEmpty();
        assertThatThrownBy(() -> client.keys().ifLeader("passing", token + 1).delete("a/b"))
                .isInstanceOf(NotLeaderException.class);
        List<Optional<KeyValues.Entry>> heard = new CopyOnWriteArrayList<>();
        try (KeyWatch watch = client.keys().watch("a/", (_, entry) -> heard.add(entry))) {
            watch.awaitKeys(ProcessCluster.TIMEOUT);
            assertThat(heard).containsExactly(direct.get("a/b"));
            direct.put("other", value);
            assertThat(client.keys().compareAndDelete("a/b", version)).isTrue();
            await().until(() -> heard.getLast().isEmpty());
            assertThat(heard).hasSize(2);
        }
        assertThat(client.groups()).containsExactly("passing");
        assertThat(client.view("later")).isEmpty();
        assertThatThrownBy(() -> client.drain("passing", "a")).isInstanceOf(RefusedException.class);
        try (GroupWatch later = client.watch("later")) {
            assertThat(later.awaitView(ProcessCluster.TIMEOUT).members()).isEmpty();
            cluster.apis()
                    .getFirst()
                    .post("/v1/namespaces/mall/groups/later/members", Group.joiner("b", "127.0.0.1:9001", "tcp"));
            await().until(() -> later.leader().isPresent());
        }
    }
}
