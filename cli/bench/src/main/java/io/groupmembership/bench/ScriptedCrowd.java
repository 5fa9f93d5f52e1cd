package io.groupmembership.bench;

import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeTransport;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Runs agents with TLS for the overload rig: {@code ScriptedCrowd URLS CA_FILE TOKEN_DIRECTORY [pods]}. With {@code pods},
 * each joins as a pod whose uid is its name, and knows one URL, as a sidecar knows only the Service. It calls the agent's
 * internal classes, so it works only with an agent whose classes have the same names.
 *
 * <p>Each line of input is {@code COMMAND COUNT SECONDS}. {@code add} and {@code replace} spread so many members over
 * that time, however slow the nodes are. {@code join} starts one whenever another has joined. The answer to each line
 * is three numbers: the joins so far, the members that lack a lease or a stream that they need, and the leases lost so
 * far.
 */
public final class ScriptedCrowd {
    private static final int GROUP_SIZE = 100;
    private static final int CALLERS = 32;

    /**
     * In a larger crowd, agents sleep through their heartbeats, to leave the CPU to the nodes. Released agents can't.
     */
    private static final int MAX_AWAKE = 10_000;

    /** Agents get as long to leave as the sidecar does. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<BenchAgent> members = new ArrayDeque<>();
    private final LongAdder joined = new LongAdder();
    private final BenchAgent.SharedContext context;
    private final String heartbeatAddress;
    private final boolean arePods;
    private int started;

    private ScriptedCrowd(Function<String, NodeList> nodes, HeartbeatResponder heartbeats, boolean arePods)
            throws IOException {
        this.arePods = arePods;
        context = new BenchAgent.SharedContext(nodes, heartbeats);
        heartbeatAddress = heartbeats.address();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<ServerUrl> urls = ServerUrls.parseEach(arguments[0], false);
        TlsFiles trust = new TlsFiles(Path.of(arguments[1]), Optional.empty(), Optional.empty());
        Path tokens = Path.of(arguments[2]);
        try (HeartbeatResponder heartbeats =
                new HeartbeatResponder(URI.create(arguments[0].split(",", 2)[0]))) {
            boolean arePods = arguments.length > 3;
            Function<String, List<ServerUrl>> servers =
                    id -> arePods ? List.of(urls.get(Math.floorMod(id.hashCode(), urls.size()))) : urls;
            ScriptedCrowd crowd =
                    new ScriptedCrowd(id -> nodes(servers.apply(id), trust, tokens.resolve(id)), heartbeats, arePods);
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                String[] words = line.split(" ", -1);
                IO.println(
                        crowd.run(words[0], Integer.parseInt(words[1]), Duration.ofSeconds(Long.parseLong(words[2]))));
            }
        }
    }

    private static NodeList nodes(List<ServerUrl> urls, TlsFiles trust, Path token) {
        try {
            Files.writeString(token, "x." + token.getFileName() + ".x");
            return new NodeList(urls, NodeTransport.of(Optional.of(trust), Optional.of(token), _ -> {}), new Random());
        } catch (IOException | TlsException e) {
            throw new IllegalStateException(e);
        }
    }

    private String run(String command, int count, Duration time) throws InterruptedException {
        long begunNanos = System.nanoTime();
        Semaphore callers = new Semaphore(CALLERS);
        for (int i = 0; i < count; i++) {
            TimeUnit.NANOSECONDS.sleep(begunNanos + time.toNanos() * i / count - System.nanoTime());
            if (command.equals("join")) {
                callers.acquire();
            } else if (command.equals("replace")) {
                BenchAgent oldest = members.remove();
                var _ = threads.submit(() -> {
                    oldest.leave(LEAVE_TIMEOUT);
                    return oldest;
                });
            }
            start(callers);
        }
        callers.acquire(CALLERS);
        return joined.sum() + " "
                + members.stream().filter(BenchAgent::lacksLeaseOrStream).count() + " " + context.fenced.sum();
    }

    private void start(Semaphore callers) {
        BenchGroup group = new BenchGroup("crowd-" + started / GROUP_SIZE, heartbeatAddress, List.of());
        String id = BenchGroup.memberId(started++);
        BenchAgent agent = new BenchAgent(context, group, id, arePods ? Map.of(PodRun.POD_UID, id) : Map.of());
        members.add(agent);
        boolean sleeps = members.size() > MAX_AWAKE;
        if (members.size() == MAX_AWAKE + 1) {
            members.forEach(BenchAgent::sleepWhileIdle);
        }
        var _ = threads.submit(() -> {
            try {
                agent.awaitJoined();
                if (sleeps) {
                    agent.sleepWhileIdle();
                }
                joined.increment();
                return agent;
            } finally {
                callers.release();
            }
        });
    }
}
