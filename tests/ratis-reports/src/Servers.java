import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/** Ratis servers on loopback that replicate one string. Each has a letter as its id, and the only fault is a lost request. */
final class Servers implements AutoCloseable {
    interface Network {
        /** @param append null for a request for a vote */
        boolean delivers(String from, String to, AppendEntriesRequestProto append);
    }

    final RaftGroupId group = RaftGroupId.randomId();

    /** At first, only the server a can win an election. */
    volatile Network network = (from, to, append) -> from.equals("a");

    private final Path directory;
    private final Map<String, RaftPeer> peers = new HashMap<>();
    private final Map<String, RaftServer> servers = new HashMap<>();

    Servers(Path directory) {
        this.directory = directory;
        CodeInjectionForTesting.put("RaftServerImpl.requestVote", (to, from, arguments) -> deliver(from, to, null));
        CodeInjectionForTesting.put(
                "RaftServerImpl.appendEntries",
                (to, from, arguments) -> deliver(from, to, (AppendEntriesRequestProto) arguments[1]));
    }

    private boolean deliver(Object from, Object to, AppendEntriesRequestProto append) {
        if (!network.delivers(from.toString(), to.toString(), append)) {
            throw new IllegalStateException("the request is lost");
        }
        return true;
    }

    List<RaftPeer> peers(String ids) {
        return ids.chars().mapToObj(Character::toString).map(this::peer).toList();
    }

    private RaftPeer peer(String id) {
        return peers.computeIfAbsent(id, absent -> {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** @param configuration the ids of its first peers; empty for a server that joins later */
    void start(String id, String configuration, int timeoutSeconds) throws IOException {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(peer(id).getAddress().split(":")[1]));
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.resolve(id).toFile()));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(timeoutSeconds, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2L * timeoutSeconds, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer(id).getId())
                .setGroup(RaftGroup.valueOf(group, peers(configuration)))
                .setStateMachine(new Register())
                .setProperties(properties)
                .build();
        servers.put(id, server);
        server.start();
    }

    RaftServer.Division get(String id) {
        try {
            return servers.get(id).getDivision(group);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean leads(String id) {
        return get(id).getInfo().isLeaderReady();
    }

    /** Returns whether the server has committed the value within 5 s. */
    boolean write(String id, String value) throws IOException {
        return ask(id, value, RaftClientRequest.writeRequestType()) != null;
    }

    /** Returns the value, or null if the server has not answered with one within 5 s. */
    String read(String id) throws IOException {
        return ask(id, "", RaftClientRequest.readRequestType());
    }

    private String ask(String id, String text, RaftClientRequest.Type type) throws IOException {
        RaftClientReply reply = servers.get(id)
                .submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.randomId())
                        .setServerId(peer(id).getId())
                        .setGroupId(group)
                        .setMessage(Message.valueOf(text))
                        .setType(type)
                        .build())
                .exceptionally(failure -> null)
                .completeOnTimeout(null, 5, TimeUnit.SECONDS)
                .join();
        return reply != null && reply.isSuccess() ? reply.getMessage().getContent().toStringUtf8() : null;
    }

    /** Returns whether the condition has become true within 30 s. */
    static boolean eventually(BooleanSupplier condition) throws InterruptedException {
        for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
            Thread.sleep(50);
        }
        return condition.getAsBoolean();
    }

    @Override
    public void close() throws IOException {
        for (RaftServer server : servers.values()) {
            server.close();
        }
    }

    private static final class Register extends BaseStateMachine {
        private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
        private volatile Message value = Message.EMPTY;

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
            super.initialize(server, group, raftStorage);
            storage.init(raftStorage);
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        /** The content of a snapshot does not matter to any test. */
        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(storage.loadLatestSnapshot().getTermIndex());
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            var entry = transaction.getLogEntry();
            value = Message.valueOf(entry.getStateMachineLogEntry().getLogData());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(value);
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(value);
        }
    }
}
