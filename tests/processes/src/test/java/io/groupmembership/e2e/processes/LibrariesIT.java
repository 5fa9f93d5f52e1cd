package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.client.GroupWatch;
import io.groupmembership.client.stork.GroupmembershipConfiguration;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Started;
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
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** The libraries for applications, in front of real nodes and agents. */
@ExtendWith(Started.class)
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
    static class SpringApplication {}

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
            assertThat(watch.awaitView(ProcessCluster.LIMIT).members()).hasSize(1);

            AgentProcess second = AgentProcess.join(directory, cluster.urls(), group.name(), "b");
            second.incarnation();
            await("the other one is seen")
                    .until(() -> watch.view().orElseThrow().members().size() == 2);
            second.kill();
            await("its end is seen")
                    .until(() -> watch.view().orElseThrow().members().size() == 1);

            assertThat(watch.leader())
                    .hasValueSatisfying(leader -> assertThat(leader.memberId()).isEqualTo("a"));
            assertThat(views).isSorted().doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(3);
        }
    }

    @Test
    void storkAndSpringFindTheMembersThatAreToGetWork() throws Exception {
        Group group = new Group(cluster, "shop").withPolicy(Group.PATIENT);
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
        List<ServiceInstance> instances =
                stork.getService("shop").getInstances().await().atMost(Duration.ofSeconds(10));
        assertThat(instances).extracting(ServiceInstance::getPort).containsExactly(9001);
        Stork.shutdown();

        try (ConfigurableApplicationContext spring = new SpringApplicationBuilder(SpringApplication.class)
                .properties("groupmembership.servers=" + servers, "spring.main.banner-mode=off")
                .run()) {
            DiscoveryClient discovery = spring.getBean(DiscoveryClient.class);
            assertThat(discovery.getServices()).contains("shop");
            assertThat(discovery.getInstances("shop"))
                    .singleElement()
                    .satisfies(
                            instance -> assertThat(instance.getUri()).isEqualTo(URI.create("http://127.0.0.1:9001")));
        }
    }
}
