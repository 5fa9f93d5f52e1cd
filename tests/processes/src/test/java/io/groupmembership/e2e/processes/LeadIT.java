package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The lead as applications see it, with real nodes, agents and leases. With -Dgm.soak=true it also times handovers. */
@ExtendWith(StartedResources.class)
@Needs("cc")
class LeadIT {
    private static final boolean SOAK = Boolean.getBoolean("gm.soak");
    /** A lease that no test outlives, so a handover proves that the promise was given back. */
    private static final Map<String, Integer> ENDLESS = Map.of("intervalMillis", 30_000, "misses", 10);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<Member> members = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterEach
    void endMembers() {
        for (Member member : members) {
            member.agent.kill();
            member.leases.forEach(Lease::close);
        }
    }

    /** @param atNanos by the boot clock */
    private record Gain(long token, long atNanos) {}

    /** An agent, and what its application does. */
    private final class Member {
        final Group group;
        final AgentProcess agent;
        final NodeApi api;
        final List<Lease> leases = new ArrayList<>();
        final BlockingQueue<Gain> gains = new LinkedBlockingQueue<>();

        Member(Group group, String id, String servers, String... more) throws IOException {
            int port = FreePorts.next();
            List<String> arguments = new ArrayList<>(List.of("--listen", "127.0.0.1:" + port));
            arguments.addAll(List.of(more));
            this.group = group;
            this.api = new NodeApi(URI.create("http://127.0.0.1:" + port));
            this.agent = AgentProcess.join(directory, servers, group.name(), id, arguments.toArray(String[]::new));
            members.add(this);
            agent.incarnation();
        }

        Member(Group group, String id) throws IOException {
            this(group, id, cluster.urls());
        }

        /** Its application has a listener, and so acknowledges. */
        Member listening() {
            leases.add(Lease.of(api.base(), new Lease.Listener() {
                @Override
                public void gained(long token) {
                    gains.add(new Gain(token, BootClock.system().nanos()));
                }

                @Override
                public void lost(long token) {}
            }));
            return this;
        }

        /** Adds a lease without a listener, which never acknowledges. */
        Member withSilentReader() {
            leases.add(Lease.of(api.base()));
            return this;
        }

        void awaitAllLeasesLead() {
            await().atMost(TIMEOUT)
                    .until(() ->
                            leases.stream().allMatch(lease -> lease.leadership().isPresent()));
        }

        Gain nextGain() throws InterruptedException {
            Gain gain = gains.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return Objects.requireNonNull(gain, () -> "the application of " + agent.id() + " does not get the lead");
        }

        /** Waits for a plain answer "you lead", and returns the time until which it is valid. */
        long promisedUntil() {
            return await(agent.id() + " leads")
                    .atMost(TIMEOUT)
                    .until(
                            () -> api.get("/v1/self").json(),
                            self -> self.get("leader").asBoolean())
                    .get("leaseEndsBoottimeNanos")
                    .asLong();
        }

        void amend(Map<String, Object> change) throws IOException, InterruptedException {
            NodeApi.Answer answer = cluster.apis().getFirst().post(group.member(agent.id()), change);
            assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        }

        void drain() throws IOException, InterruptedException {
            amend(Map.of("drained", true));
        }

        /** Returns once it stands for the lead again. */
        void undrain() throws IOException, InterruptedException {
            amend(Map.of("drained", false));
            group.awaitView(
                    agent.id() + " has a new token",
                    view -> entry(view).path("leadOrder").asLong() > 0);
        }

        JsonNode entry(JsonNode view) {
            return view.get("members")
                    .valueStream()
                    .filter(member -> member.get("memberId").asText().equals(agent.id()))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void anApplicationThatOnceDrainedItselfIsStillWaitedFor() throws Exception {
        Group group = new Group(cluster, "self-drained").withPolicy(Group.QUICK);
        Member a = new Member(group, "a");
        assertThat(a.api.post("/v1/self?drained=true", Map.of()).status()).isEqualTo(200);
        group.awaitView("nobody leads", view -> !view.hasNonNull("leader"));
        a.undrain();
        Member b = new Member(group, "b").listening();
        long promised = a.promisedUntil();

        a.drain();

        assertThat(b.nextGain().atNanos()).isGreaterThan(promised);
    }

    @Test
    void aLeaderWhoseAgentIsStoppedAloneIsRevoked() throws Exception {
        Group group = new Group(cluster, "stopped").withPolicy(Group.QUICK);
        Member a = new Member(group, "a");
        Member b = new Member(group, "b").listening();
        long promised = a.promisedUntil();

        a.agent.terminate();

        assertThat(b.nextGain().atNanos()).isGreaterThan(promised);
        assertThat(a.agent.exitStatus()).isZero();
        assertThat(a.agent.outputAfterExit()).contains("leading stopped/a token ", "not-leading stopped/a token ");
        assertThat(group.awaitRemoval("a").get("reason").asText()).isEqualTo("evicted");
    }

    @Test
    void aLeaderWhoseCommandHasEndedHandsOverWithoutWaitingForItsLease() throws Exception {
        Group group = new Group(cluster, "ended").withPolicy(ENDLESS);
        Member a = new Member(group, "a", cluster.urls(), "--", "sh", "-c", "echo running; exec sleep 600");
        Member b = new Member(group, "b").listening();
        a.agent.awaitOutput("running");
        a.promisedUntil();

        a.agent.terminate();

        b.nextGain();
        assertThat(group.awaitRemoval("a").get("reason").asText()).isEqualTo("left");
    }

    @Test
    void aLateRequestToGiveUpTheLeadDoesNotEndALaterTerm() throws Exception {
        Group group = new Group(cluster, "late").withPolicy(Group.QUICK);
        NodeRelay relay = NodeRelay.to(cluster.url(cluster.leader()));
        Member a = new Member(group, "a", relay.url());
        Member b = new Member(group, "b");
        a.drain();
        group.awaitView("b leads", view -> view.get("leader").asText().equals("b"));
        a.undrain();
        b.drain();
        group.awaitView("a leads again", view -> view.get("leader").asText().equals("a"));
        b.undrain();

        assertThat(relay.repeat("\"lead\":false")).startsWith("HTTP/1.1 200");

        assertThat(group.view().get("leader").asText()).isEqualTo("a");
    }

    @Test
    void anAgentWithoutALeaseNeverSaysThatItLeads() throws Exception {
        Group group = new Group(cluster, "unleased").withPolicy(Group.SLOW_HEARTBEATS);
        Member a = new Member(
                group,
                "a",
                cluster.urls(),
                "--heartbeat",
                "tcp",
                "--address",
                "127.0.0.1:" + FreePorts.next(),
                "--",
                "sleep",
                "600");
        a.amend(Map.of("metadata", Map.of("v", "2")));
        long view = group.view().get("view").asLong();

        JsonNode self = await().atMost(TIMEOUT)
                .until(
                        () -> a.api.get("/v1/self").json(),
                        one -> one.get("view").asLong() == view);

        assertThat(self.get("leader").asBoolean()).isFalse();
        assertThat(a.api.get("/v1/self?wait=leader").isProblem("no-lease")).isTrue();
    }

    @Test
    void aDrainedLeaderHandsOverWhileItsMetadataKeepsChanging() throws Exception {
        Group group = new Group(cluster, "changing").withPolicy(Group.QUICK);
        Member a = new Member(group, "a");
        Member b = new Member(group, "b").listening();
        long promised = a.promisedUntil();

        a.drain();
        await("b leads").atMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).until(() -> {
            a.amend(Map.of("metadata", Map.of("at", Long.toString(System.nanoTime()))));
            return !b.gains.isEmpty();
        });

        assertThat(b.nextGain().atNanos()).isGreaterThan(promised);
    }

    @Test
    void aSuccessorWhoseStreamIsDeadLeadsLongBeforeThatStreamTimesOut() throws Exception {
        Group group = new Group(cluster, "silent").withPolicy(Group.QUICK);
        NodeRelay relay = NodeRelay.to(cluster.url(cluster.leader()));
        Member a = new Member(group, "a");
        Member b = new Member(group, "b", relay.url()).listening();
        a.amend(Map.of("metadata", Map.of("v", "2")));
        long view = group.view().get("view").asLong();
        await().atMost(TIMEOUT)
                .until(() -> b.api.get("/v1/self").json().get("view").asLong() == view);

        relay.silence();
        a.amend(Map.of("drained", true));

        assertThat(b.nextGain().token()).isEqualTo(b.agent.incarnation());
        b.agent.awaitOutput("the event stream is behind the heartbeats");
    }

    @Test
    void aScriptWaitsForTheLeadThatAnApplicationGivesUp() throws Exception {
        Group group = new Group(cluster, "waiting").withPolicy(ENDLESS);
        Member a = new Member(group, "a").listening();
        Member b = new Member(group, "b");
        long first = a.nextGain().token();
        var waiting = b.api.getLater("/v1/self?wait=leader&timeout=25");

        a.leases.getFirst().drain();

        assertThat(a.leases.getFirst().leadership()).isEmpty();
        JsonNode self = waiting.join().json();
        assertThat(self.path("leader").asBoolean()).as("%s", self).isTrue();
        assertThat(self.get("incarnation").asLong()).isGreaterThan(first);
    }

    @Test
    void acknowledgedDrainsHandOverWithGrowingTokens() throws Exception {
        Group group = new Group(cluster, "acknowledged").withPolicy(ENDLESS);
        List<Member> pair = List.of(new Member(group, "a").listening(), new Member(group, "b").listening());

        handOver("with an acknowledgement", pair, SOAK ? 101 : 5);
    }

    @Test
    void unacknowledgedDrainsHandOverWithGrowingTokens() throws Exception {
        Group group = new Group(cluster, "unacknowledged");
        if (!SOAK) {
            group.withPolicy(Group.QUICK);
        }
        Member a = new Member(group, "a").listening().withSilentReader();
        Member b = new Member(group, "b").listening();
        long first = a.nextGain().token();
        a.promisedUntil();
        a.awaitAllLeasesLead();

        assertThat(gm("drain", group.name(), "a"))
                .isEqualTo(
                        "a is drained. It leads unacknowledged until its application has stopped leading, or its lease ends\n");

        long second = b.nextGain().token();
        assertThat(a.leases).allMatch(lease -> lease.leadership().isEmpty());
        assertThat(second).isGreaterThan(first);
        JsonNode view = group.view();
        assertThat(view.get("leader").asText()).isEqualTo("b");
        assertThat(Group.incarnations(view)).isEqualTo(Map.of("a", first, "b", second));
        JsonNode self = a.api.get("/v1/self").json();
        assertThat(self.get("leader").asBoolean()).isFalse();
        assertThat(self.get("state").asText()).isEqualTo("member");

        assertThat(gm("drain", group.name(), "a", "--undo")).isEqualTo("a gets work again\n");
        group.awaitView(
                "a has a new token", later -> a.entry(later).path("leadOrder").asLong() > second);
        b.agent.terminate();

        a.promisedUntil();
        assertThat(a.api.get("/v1/self").json().get("incarnation").asLong()).isGreaterThan(second);
        if (SOAK) {
            handOver(
                    "without an acknowledgement",
                    List.of(a, new Member(group, "c").listening().withSilentReader()),
                    7);
        }
    }

    private static String gm(String... arguments) throws IOException, InterruptedException {
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments)
                .out();
    }

    /** Drains the two in turn, and prints the time from each request to the other application's callback. */
    private static void handOver(String what, List<Member> pair, int times) throws Exception {
        long token = pair.getFirst().nextGain().token();
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            Member leader = pair.get(i % 2);
            leader.awaitAllLeasesLead();
            long begunNanos = BootClock.system().nanos();
            leader.drain();
            Gain gain = pair.get(1 - i % 2).nextGain();
            assertThat(leader.leases).allMatch(lease -> lease.leadership().isEmpty());
            assertThat(gain.token()).isGreaterThan(token);
            token = gain.token();
            millis.add((gain.atNanos() - begunNanos) / 1e6);
            leader.undrain();
        }
        millis.sort(null);
        System.out.printf(
                "%d handovers %s: median %.0f ms, shortest %.0f ms, longest %.0f ms%n",
                times, what, millis.get(times / 2), millis.getFirst(), millis.getLast());
    }
}
