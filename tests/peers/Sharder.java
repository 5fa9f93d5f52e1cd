import io.groupmembership.protocol.client.Shards;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.helix.HelixManager;
import org.apache.helix.HelixManagerFactory;
import org.apache.helix.InstanceType;
import org.apache.helix.NotificationContext;
import org.apache.helix.manager.zk.ZKHelixAdmin;
import org.apache.helix.model.InstanceConfig;
import org.apache.helix.model.LeaderStandbySMD;
import org.apache.helix.model.Message;
import org.apache.helix.participant.statemachine.StateModel;
import org.apache.helix.participant.statemachine.StateModelFactory;
import org.apache.helix.participant.statemachine.StateModelInfo;
import org.apache.helix.participant.statemachine.Transition;

/**
 * The worker of {@code gm bench peers shards}. It prints the shards on which it may work whenever they change, and
 * after a pause. Arguments: {@code COUNT gm}, {@code COUNT helix SERVERS CLUSTER ID LOCK_FILE} or {@code COUNT
 * controller SERVERS CLUSTER}.
 */
public final class Sharder {
    private static final String MODEL = "LeaderStandby";
    private static final Set<Integer> LED = ConcurrentHashMap.newKeySet();

    private static int count;
    private static volatile IntPredicate owns = _ -> false;
    private static String printed = "none";

    public static void main(String[] arguments) throws Exception {
        count = Integer.parseInt(arguments[0]);
        owns = switch (arguments[1]) {
            case "gm" -> gm();
            case "helix" -> helix(arguments[2], arguments[3], arguments[4], Path.of(arguments[5]));
            default -> controller(arguments[2], arguments[3]);
        };
        for (long lookedNanos = System.nanoTime(); ; Thread.sleep(10)) {
            boolean wasPaused = System.nanoTime() - lookedNanos > 1_000_000_000;
            lookedNanos = System.nanoTime();
            print(wasPaused);
        }
    }

    /** Each stop prints before it returns, or the next owner would seem to overlap. */
    private static synchronized void print(boolean evenIfSame) {
        String now = IntStream.range(0, count).filter(owns).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        if (evenIfSame || !now.equals(printed)) {
            System.out.println("owns " + now);
        }
        printed = now;
    }

    private static void atExit(Runnable leave) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            owns = _ -> false;
            print(false);
            leave.run();
        }));
    }

    private static IntPredicate gm() {
        Shards shards = Shards.of(URI.create(System.getenv("GM_AGENT")), new Shards.Handler() {
            @Override
            public void start(int shard, long token) {}

            @Override
            public void stop(int shard) {
                print(false);
            }
        });
        atExit(shards::close);
        return shard -> shards.token(shard).isPresent();
    }

    private static IntPredicate helix(String servers, String cluster, String id, Path lock) throws Exception {
        register(servers, cluster, id, lock);
        HelixManager manager = HelixManagerFactory.getZKHelixManager(cluster, id, InstanceType.PARTICIPANT, servers);
        manager.getStateMachineEngine().registerStateModelFactory(MODEL, new StateModelFactory<Partition>() {
            @Override
            public Partition createNewStateModel(String resource, String partition) {
                return new Partition(Integer.parseInt(partition.substring(partition.lastIndexOf('_') + 1)));
            }
        });
        manager.connect();
        atExit(manager::disconnect);
        return LED::contains;
    }

    /** One worker at a time: if Helix 1.4.3 sees another instance half added, it never gives the new one a shard. */
    private static void register(String servers, String cluster, String id, Path lock) throws IOException {
        ZKHelixAdmin admin = new ZKHelixAdmin(servers);
        try (FileChannel file = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.lock();
            admin.addInstance(cluster, new InstanceConfig.Builder().build(id));
        } finally {
            admin.close();
        }
    }

    /** One replica of a model that allows one leader: the usual way to get one owner. */
    private static IntPredicate controller(String servers, String cluster) throws Exception {
        ZKHelixAdmin admin = new ZKHelixAdmin(servers);
        admin.addCluster(cluster);
        admin.addStateModelDef(cluster, MODEL, LeaderStandbySMD.build());
        admin.addResource(cluster, "work", count, MODEL, "FULL_AUTO");
        admin.rebalance(cluster, "work", 1);
        HelixManagerFactory.getZKHelixManager(cluster, "controller", InstanceType.CONTROLLER, servers).connect();
        return _ -> false;
    }

    @StateModelInfo(initialState = "OFFLINE", states = {"LEADER", "STANDBY"})
    public static final class Partition extends StateModel {
        private final int shard;

        Partition(int shard) {
            this.shard = shard;
        }

        @Transition(from = "*", to = "*")
        public void change(Message message, NotificationContext context) {
            if (message.getToState().equals("LEADER")) {
                LED.add(shard);
            } else {
                reset();
            }
        }

        @Override
        public void reset() {
            if (LED.remove(shard)) {
                print(false);
            }
        }
    }
}
