package io.groupmembership.client;

import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.NodeCalls;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.Groups;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.client.Shards;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The groups and keys of one namespace, and the lease of this process:
 *
 * <pre>
 * MembershipClient client = MembershipClient.create();
 * try (GroupWatch payments = client.watch("payments")) {
 *     ...
 * }
 * </pre>
 *
 * <p>Without settings, it asks the agent of this process, which in a pod is the sidecar. A call tries the servers in
 * turn, for 10 s by default. After a {@link RefusedException}, nothing has changed. After any other {@link
 * IOException}, a write may have taken effect. An invalid name causes an {@link IllegalArgumentException}.
 *
 * <p>Thread-safe. Share one client: it keeps its connections open. Watches and leases must be closed.
 */
public final class MembershipClient {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    private final Servers servers;
    private final Optional<URI> agent;
    private final Optional<String> namespace;
    private final String namespacePath;
    private final NodeCalls calls;

    /** @param namespace empty for that of the agent, which completes the paths */
    MembershipClient(Servers servers, Optional<URI> agent, Optional<String> namespace, Duration timeout) {
        this.servers = servers;
        this.agent = agent;
        this.namespace = namespace;
        this.namespacePath = namespace.map(Servers::namespacePath).orElse("/v1");
        this.calls = servers.calls(timeout);
    }

    /** Creates a client with the settings of the environment: see {@link ClientBuilder}. */
    public static MembershipClient create() {
        return builder().build();
    }

    public static ClientBuilder builder() {
        return new ClientBuilder(System.getenv());
    }

    /** The names of the groups. This needs the right to list the groups of all namespaces. */
    public List<String> groups() throws IOException, InterruptedException {
        Answer answer = Servers.accepted(calls.send(Request.get("/v1/groups")));
        String wanted = namespace.or(() -> answer.header("Gm-Namespace")).orElse("default");
        return answer.json(Groups.class).groups().stream()
                .filter(group -> group.namespace().equals(wanted))
                .map(Groups.Group::group)
                .toList();
    }

    /** The members of a group now, by a linearizable read; empty if the group does not exist. */
    public Optional<View> view(String group) throws IOException, InterruptedException {
        Answer answer = calls.send(Request.get(Servers.groupPath(namespacePath, group)));
        return answer.code().equals("unknown-group")
                ? Optional.empty()
                : Optional.of(Servers.accepted(answer).json(View.class));
    }

    /** Who owns which shard of a group. Keep the table, and read it again when an owner refuses a key. */
    public ShardTable shardTable(String group) throws IOException, InterruptedException {
        return Servers.accepted(calls.send(Request.get(Servers.groupPath(namespacePath, group) + "/shards")))
                .json(ShardTable.class);
    }

    /** Follows a group. One that does not exist has no members. */
    public GroupWatch watch(String group) {
        return GroupWatch.of(servers, namespacePath, group);
    }

    public KeyValues keys() {
        return new KeyValues(servers, calls, namespacePath);
    }

    /**
     * Gives a member no more work, and moves the lead away from it. An agent does not pass this on: a process drains
     * itself with {@link Lease#drain}.
     */
    public void drain(String group, String memberId) throws IOException, InterruptedException {
        setDrained(group, memberId, true);
    }

    /** Lets a drained member work again. */
    public void undrain(String group, String memberId) throws IOException, InterruptedException {
        setDrained(group, memberId, false);
    }

    private void setDrained(String group, String memberId, boolean drained) throws IOException, InterruptedException {
        Servers.check("memberId", Names.memberIdProblem(memberId));
        String path = Servers.groupPath(namespacePath, group) + "/members/" + memberId;
        byte[] body = ("{\"drained\":" + drained + "}").getBytes(StandardCharsets.UTF_8);
        Servers.accepted(calls.send(Request.write("POST", path, body)));
    }

    /**
     * The agent of this process; empty outside a pod if only servers are set, and if its agent has no {@code --listen}.
     */
    public Optional<URI> agent() {
        return agent;
    }

    /** @throws IllegalStateException if there is no {@link #agent} */
    public Lease lease() {
        return Lease.of(requiredAgent());
    }

    /** @throws IllegalStateException if there is no {@link #agent} */
    public Lease lease(Lease.Listener listener) {
        return Lease.of(requiredAgent(), listener);
    }

    /**
     * Runs the work whenever a {@code FakeAgent} gives this process the lead.
     *
     * @throws IllegalArgumentException for any other agent
     * @deprecated Without a job, the work would run in every process of the leader. Use {@link #whileLeader(String,
     *     Lease.Work)}.
     */
    @Deprecated
    public Lease whileLeader(Lease.Work work) {
        return Lease.whileLeader(requiredAgent(), work);
    }

    /**
     * Runs the work whenever this process leads. Among the member's processes that name this job, only one leads at a
     * time. Requires an agent, like {@link #lease()}.
     */
    public Lease whileLeader(String job, Lease.Work work) {
        return Lease.whileLeader(requiredAgent(), job, work);
    }

    /**
     * Takes this member's share of its group's shards, and runs the work for each on a thread of its own. Requires an
     * agent, like {@link #lease()}.
     */
    public Shards shards(Lease.Work work) {
        return Shards.of(requiredAgent(), work);
    }

    /** Takes this member's share of its group's shards, and calls the handler for all of them on one thread. */
    public Shards shards(Shards.Handler handler) {
        return Shards.of(requiredAgent(), handler);
    }

    private URI requiredAgent() {
        return agent.orElseThrow(() -> new IllegalStateException(
                "a lease needs an agent: start gm join with --listen, or set agent or GM_AGENT"));
    }

    /**
     * For health checks: returns if a node is ready or, when asking an agent, if it is a member. Needs no rights.
     *
     * @throws IOException with the reason
     */
    public void check() throws IOException, InterruptedException {
        boolean asksAgent = servers.isAgent();
        new NodeCalls(servers.transport(), servers::urls, CHECK_TIMEOUT, NodeCalls.Retry.NEVER)
                .send(Request.get(asksAgent ? "/readyz" : "/q/health/ready"), answer -> {
                    if (answer.status() == 503) {
                        throw new IOException(answer.server() + (asksAgent ? " is not a member now" : " is not ready"));
                    }
                    return Servers.accepted(answer);
                });
    }

    @Override
    public String toString() {
        return namespace.map(name -> "namespace " + name).orElse("the agent's namespace") + " at " + servers.urls();
    }
}
