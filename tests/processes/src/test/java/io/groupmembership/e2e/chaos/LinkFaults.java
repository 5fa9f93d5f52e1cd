package io.groupmembership.e2e.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Faults of a {@link Network} that leave nodes reachable: distance, and connections that open slowly or die without a reset. */
final class LinkFaults {
    private static final Duration SLOW_CONNECT_TIME = Duration.ofMillis(2_500);
    private static final int DISTANCE_QUEUE = 0;
    private static final int CONNECT_QUEUE = 1;
    private static final Pattern SENT = Pattern.compile("bytes_sent:(\\d+)");

    private final Network network;
    private final Path delay;
    private final List<Process> delays = new CopyOnWriteArrayList<>();
    private final List<Process> sites = new CopyOnWriteArrayList<>();

    /** An established TCP connection to another place, as one of its ends sees it. */
    record Connection(int place, int port, int otherPlace, int otherPort, long sentBytes) {}

    /** @param delay the program of delay.c */
    LinkFaults(Network network, Path delay) {
        this.network = network;
        this.delay = delay;
    }

    /** Makes the round trips between this place and all others longer. Clients stay near. */
    void moveAway(int place, Duration roundTrip) throws IOException, InterruptedException {
        delays.add(startDelay(place, DISTANCE_QUEUE, roundTrip));
        network.filter(
                place, "-A", "INPUT", "!", "-i", "lo", "!", "-s", network.here(), "-j", "NFQUEUE", "--queue-bypass");
    }

    /** Each new connection between two places takes 2.5 s. Those of clients are as fast as ever. */
    void slowNewConnections() throws IOException, InterruptedException {
        for (int place = 1; place <= ChaosCluster.PLACES; place++) {
            delays.add(startDelay(place, CONNECT_QUEUE, SLOW_CONNECT_TIME));
            String match = "-A INPUT ! -i lo ! -s " + network.here() + " -p tcp --syn";
            network.filter(place, (match + " -j NFQUEUE --queue-num " + CONNECT_QUEUE).split(" "));
        }
    }

    /**
     * Makes each place a site of its own until {@link #joinSites}, in spite of repairs. Agents and clients are at the first
     * site, and the name servers are near to all. This takes the packet queue that {@link #moveAway} needs.
     */
    void separateSites(Duration roundTrip) throws IOException, InterruptedException {
        for (int place = 1; place <= ChaosCluster.PLACES; place++) {
            sites.add(startDelay(place, DISTANCE_QUEUE, roundTrip.dividedBy(2)));
            delayPackets(place, "INPUT ! -i lo -s " + network.allAddresses());
            if (place != 1) {
                delayPackets(place, "INPUT -s " + network.here());
                delayPackets(place, "OUTPUT -d " + network.here());
            }
        }
    }

    void joinSites() throws IOException, InterruptedException {
        for (int place = 1; place <= ChaosCluster.PLACES; place++) {
            network.filter(place, "-t", "mangle", "-F");
        }
        end();
    }

    private void delayPackets(int place, String match) throws IOException, InterruptedException {
        network.filter(place, ("-t mangle -A " + match + " -j NFQUEUE").split(" "));
    }

    private Process startDelay(int place, int queue, Duration time) throws IOException {
        List<String> command = List.of(delay.toString(), String.valueOf(queue), String.valueOf(time.toMillis()));
        Process holding = new ProcessBuilder(network.at(place, command))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (holding.inputReader().readLine() == null) {
            throw new IOException("packets can't be delayed");
        }
        return holding;
    }

    List<Connection> connections(int place) throws IOException {
        List<Connection> connections = new ArrayList<>();
        // the third and fourth columns are the ends, such as [::ffff:10.200.1.2]:7710
        for (String line : established(place, "-HtniO")) {
            String[] columns = line.replace("]", "").trim().split("\\s+", -1);
            String here = columns[2];
            String there = columns[3];
            Matcher sent = SENT.matcher(line);
            long sentBytes = sent.find() ? Long.parseLong(sent.group(1)) : 0;
            for (int other = 1; other <= ChaosCluster.PLACES; other++) {
                if (other != place && there.contains(network.address(other) + ":")) {
                    connections.add(new Connection(place, port(here), other, port(there), sentBytes));
                }
            }
        }
        return connections;
    }

    /** Lists the established TCP connections of one process, as lines of ss. */
    List<String> connectionsOf(int place, long pid) throws IOException {
        return established(place, "-Htnp").stream()
                .filter(line -> line.contains("pid=" + pid + ","))
                .toList();
    }

    private List<String> established(int place, String options) throws IOException {
        Process listing = new ProcessBuilder(network.at(place, List.of("ss", options, "state", "established")))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return listing.inputReader().lines().toList();
    }

    private static int port(String end) {
        return Integer.parseInt(end.substring(end.lastIndexOf(':') + 1));
    }

    /** Drops its packets in both directions, as a firewall does that has forgotten it. New connections work. */
    void silence(Connection connection) throws IOException, InterruptedException {
        drop(connection.otherPlace(), connection.otherPort(), connection.place(), connection.port());
        drop(connection.place(), connection.port(), connection.otherPlace(), connection.otherPort());
    }

    private void drop(int from, int fromPort, int to, int toPort) throws IOException, InterruptedException {
        network.filter(
                to,
                "-I",
                "INPUT",
                "-p",
                "tcp",
                "-s",
                network.address(from),
                "--sport",
                String.valueOf(fromPort),
                "--dport",
                String.valueOf(toPort),
                "-j",
                "DROP");
    }

    /** Ends the delays of {@link #moveAway} and {@link #slowNewConnections}. */
    void heal() {
        end(delays);
    }

    /** Ends the programs that hold packets. {@link Network#heal} removes the rules. */
    void end() {
        end(delays);
        end(sites);
    }

    private static void end(List<Process> programs) {
        for (Process holding : programs) {
            holding.destroyForcibly().onExit().join();
        }
        programs.clear();
    }
}
