package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.Tool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Network namespaces, one for each place of a node, joined by a bridge in a namespace of its own: the packet filters of
 * this machine see nothing of what goes between them. This machine is on the bridge too, and so are the clients.
 */
final class Network implements StartedResources.Part {
    private static final int HERE = 254;

    private final String prefix;
    private final String subnet;
    private final int places;
    private final List<String> namespaces = new ArrayList<>();
    private final Set<Integer> limited = ConcurrentHashMap.newKeySet();

    /** The addresses of the places that no longer have their first one. */
    private final Map<Integer, String> reassigned = new ConcurrentHashMap<>();

    private Network(String prefix, String subnet, int places) {
        this.prefix = prefix;
        this.subnet = subnet;
        this.places = places;
    }

    static Network make(int places) throws IOException, InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String prefix = String.format(Locale.ROOT, "gm%05x", random.nextInt(1 << 20));
        String subnet = "10." + random.nextInt(200, 250) + "." + random.nextInt(1, 250) + ".";
        Network network = StartedResources.add(new Network(prefix, subnet, places));
        network.build();
        return network;
    }

    private void build() throws IOException, InterruptedException {
        String bridge = prefix + "b";
        addNamespace(bridge);
        ip("-n", bridge, "link", "add", "br0", "type", "bridge");
        ip("-n", bridge, "link", "set", "br0", "up");
        join(bridge, prefix + "h", prefix + "x");
        ip("address", "add", subnet + HERE + "/24", "dev", prefix + "h");
        for (String address : nameServers()) {
            ip("address", "add", address + "/24", "dev", prefix + "h");
        }
        ip("link", "set", prefix + "h", "up");
        for (int place = 1; place <= places; place++) {
            String namespace = namespace(place);
            addNamespace(namespace);
            join(bridge, prefix + place, prefix + "p" + place);
            ip("link", "set", prefix + place, "netns", namespace);
            ip("-n", namespace, "address", "add", address(place) + "/24", "dev", prefix + place);
            ip("-n", namespace, "link", "set", prefix + place, "up");
            ip("-n", namespace, "link", "set", "lo", "up");
        }
    }

    private void addNamespace(String name) throws IOException, InterruptedException {
        ip("netns", "add", name);
        namespaces.add(name);
    }

    /** A cable from the bridge, whose other end is here. */
    private static void join(String bridge, String here, String port) throws IOException, InterruptedException {
        ip("link", "add", here, "type", "veth", "peer", "name", port, "netns", bridge);
        ip("-n", bridge, "link", "set", port, "master", "br0", "up");
    }

    private String namespace(int place) {
        return prefix + "n" + place;
    }

    String address(int place) {
        return reassigned.getOrDefault(place, subnet + place);
    }

    /** The addresses of all places, separated by commas. */
    String allAddresses() {
        return addresses(IntStream.rangeClosed(1, places).boxed().toList());
    }

    /** The address of this machine. */
    String here() {
        return subnet + HERE;
    }

    /** Two more addresses of this machine, for {@link NameServers}. */
    List<String> nameServers() {
        return List.of(address(HERE - 2), address(HERE - 1));
    }

    /** A command as it is run at a place; the process that it is has the id of the one that is started. */
    List<String> at(int place, List<String> command) {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", namespace(place)));
        words.addAll(command);
        return words;
    }

    // ---- faults

    /** What one place sends does not arrive at the other. */
    void cut(int from, int to) throws IOException, InterruptedException {
        filter(to, "-A", "INPUT", "-s", address(from), "-j", "DROP");
    }

    /** The two don't hear each other. */
    void part(int one, int other) throws IOException, InterruptedException {
        cut(one, other);
        cut(other, one);
    }

    /** So much of what one place sends does not arrive at the other. */
    void lose(int from, int to, double share) throws IOException, InterruptedException {
        filter(
                to,
                "-A",
                "INPUT",
                "-s",
                address(from),
                "-m",
                "statistic",
                "--mode",
                "random",
                "--probability",
                String.valueOf(share),
                "-j",
                "DROP");
    }

    /** These places hear each other, but nobody else: no other place, no client and no name server. */
    void isolate(List<Integer> site) throws IOException, InterruptedException {
        dropAtBorder(site, "-j DROP");
        String machine = here() + "," + String.join(",", nameServers());
        for (int place : site) {
            filter(place, "-I", "INPUT", "-s", machine, "-j", "DROP");
            filter(place, "-I", "OUTPUT", "-d", machine, "-j", "DROP");
        }
    }

    /**
     * Silently drops packets above 1,400 bytes between this place and all others, as a tunnel with a wrong MTU does.
     * Clients on this machine are exempt, so that a large write can get into the node's log.
     */
    void limitPacketSize(int place) throws IOException, InterruptedException {
        dropAtBorder(List.of(place), "-m length --length 1401: -j DROP");
    }

    /** No new TCP connection reaches this place, and it opens none to other places. Open ones go on working. */
    void blockNewConnections(int place) throws IOException, InterruptedException {
        dropAtBorder(List.of(place), "-p tcp --syn -j DROP");
        filter(place, "-I", "INPUT", "-s", here(), "-p", "tcp", "--syn", "-j", "DROP");
    }

    /** Limits all that this place sends, to nodes and clients together. The link queues packets for up to 100 ms. */
    void limitBandwidth(int place, int megabits) throws IOException, InterruptedException {
        String qdisc = "tbf rate " + megabits + "mbit burst 16kb latency 100ms";
        run(at(place, List.of(("tc qdisc replace dev " + prefix + place + " root " + qdisc).split(" "))));
        limited.add(place);
    }

    /** Each of these places gets the address of the next, and the last that of the first. */
    void rotateAddresses(List<Integer> some) throws IOException, InterruptedException {
        List<String> former = some.stream().map(this::address).toList();
        for (int i = 0; i < some.size(); i++) {
            int place = some.get(i);
            reassigned.put(place, former.get((i + 1) % some.size()));
            ip("-n", namespace(place), "address", "delete", former.get(i) + "/24", "dev", prefix + place);
            ip("-n", namespace(place), "address", "add", address(place) + "/24", "dev", prefix + place);
        }
        ip("neighbour", "flush", "dev", prefix + "h");
        for (int place = 1; place <= places; place++) {
            ip("-n", namespace(place), "neighbour", "flush", "dev", prefix + place);
        }
    }

    /** The receiver drops a packet, so that the sender gets no error. */
    private void dropAtBorder(List<Integer> site, String rule) throws IOException, InterruptedException {
        List<Integer> others = IntStream.rangeClosed(1, places)
                .boxed()
                .filter(place -> !site.contains(place))
                .toList();
        for (int place : site) {
            filter(place, ("-I INPUT -s " + addresses(others) + " " + rule).split(" "));
        }
        for (int place : others) {
            filter(place, ("-I INPUT -s " + addresses(site) + " " + rule).split(" "));
        }
    }

    private String addresses(List<Integer> some) {
        return some.stream().map(this::address).collect(Collectors.joining(","));
    }

    /** All is well between all places. */
    void heal() throws IOException, InterruptedException {
        for (int place = 1; place <= places; place++) {
            filter(place, "-F");
            if (limited.remove(place)) {
                run(at(place, List.of("tc", "qdisc", "delete", "dev", prefix + place, "root")));
            }
        }
    }

    void filter(int place, String... rule) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("iptables", "-w"));
        words.addAll(List.of(rule));
        run(at(place, words));
    }

    private static void ip(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        run(command);
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        if (Tool.status(command.toArray(String[]::new)) != 0) {
            throw new IOException("failed: " + String.join(" ", command));
        }
    }

    @Override
    public void end() {
        List<String> left = new ArrayList<>();
        try {
            for (String namespace : namespaces) {
                if (Tool.status("ip", "netns", "delete", namespace) != 0) {
                    left.add(namespace);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        namespaces.clear();
        if (!left.isEmpty()) {
            throw new IllegalStateException("namespaces are left: " + left);
        }
    }

    @Override
    public String lastWords() {
        return "network " + subnet + "0/24 of " + places + " places, namespaces " + prefix + "*";
    }
}
