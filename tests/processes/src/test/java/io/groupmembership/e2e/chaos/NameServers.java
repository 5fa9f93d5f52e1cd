package io.groupmembership.e2e.chaos;

import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Two name servers on a {@link Network}. They know the name of each place, and never forward a query. */
final class NameServers implements StartedResources.Part {
    static final String DOMAIN = "rig.test";

    private static final int PORT = 53;
    private static final int MAX_MESSAGE_BYTES = 512;
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    private static final short CLASS_INTERNET = 1;
    private static final short POINTER_TO_QUESTION = (short) (0xc000 | HEADER_BYTES);
    private static final int AUTHORITATIVE_RESPONSE = 0x8580;
    private static final int NO_SUCH_NAME = 3;
    private static final int REFUSED = 5;

    /** Also hides systemd-resolved and nscd, which would ask this machine's name servers. */
    private static final String MOUNT_AND_RUN = """
            for file in resolv.conf nsswitch.conf; do mount -n --bind "$0/$file" "/etc/$file"; done
            if [ -d /run/nscd ]; then mount -n -t tmpfs none /run/nscd; fi
            exec "$@"
            """;

    enum State {
        WORKING,
        REFUSING,
        HANGING,
        /** Each lookup takes 5 s, which is how long glibc waits for the first server. */
        FIRST_LOST
    }

    private final Path directory;
    private final Map<String, InetAddress> addresses = new ConcurrentHashMap<>();
    private final List<DatagramSocket> sockets = new ArrayList<>();
    private volatile State state = State.WORKING;

    private NameServers(Path directory) {
        this.directory = directory;
    }

    static NameServers start(Network network, Path directory) throws IOException {
        NameServers servers = StartedResources.add(new NameServers(directory));
        servers.update(network);
        List<String> settings = new ArrayList<>(List.of("search ."));
        for (String address : network.nameServers()) {
            boolean first = servers.sockets.isEmpty();
            DatagramSocket socket = new DatagramSocket(PORT, InetAddress.ofLiteral(address));
            servers.sockets.add(socket);
            Thread.ofPlatform().name("name server " + address).daemon().start(() -> servers.serve(socket, first));
            settings.add("nameserver " + address);
        }
        Files.write(directory.resolve("resolv.conf"), settings);
        Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files dns\n");
        return servers;
    }

    /** Until this is called, the servers answer with the addresses that the places had before. */
    void update(Network network) {
        for (int place = 1; place <= ChaosCluster.PLACES; place++) {
            addresses.put(name(place) + ".", InetAddress.ofLiteral(network.address(place)));
        }
    }

    static String name(int place) {
        return "node-" + place + "." + DOMAIN;
    }

    /** Runs the command that follows in a mount namespace in which glibc asks only these servers. */
    List<String> commandPrefix() {
        return List.of(
                "unshare", "--mount", "--propagation", "private", "sh", "-ec", MOUNT_AND_RUN, directory.toString());
    }

    void set(State next) {
        state = next;
    }

    boolean areWorking() {
        return state == State.WORKING;
    }

    private void serve(DatagramSocket socket, boolean first) {
        while (!socket.isClosed()) {
            DatagramPacket packet = new DatagramPacket(new byte[MAX_MESSAGE_BYTES], MAX_MESSAGE_BYTES);
            try {
                socket.receive(packet);
                State now = state;
                if (now != State.HANGING && !(first && now == State.FIRST_LOST)) {
                    packet.setLength(writeResponse(packet.getData(), now == State.REFUSING));
                    socket.send(packet);
                }
            } catch (IOException _) {
                // the socket is closed, or the client is cut off
            }
        }
    }

    /** Turns a query into its response (RFC 1035, section 4.1), and returns the length. */
    private int writeResponse(byte[] query, boolean refuse) {
        ByteBuffer message = ByteBuffer.wrap(query).position(HEADER_BYTES);
        StringBuilder name = new StringBuilder();
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            name.append(new String(label, StandardCharsets.US_ASCII)).append('.');
        }
        short type = message.getShort();
        message.putShort(CLASS_INTERNET);
        InetAddress address = addresses.get(name.toString());
        int flags = AUTHORITATIVE_RESPONSE;
        short answers = 0;
        if (refuse) {
            flags |= REFUSED;
        } else if (address == null) {
            flags |= NO_SUCH_NAME;
        } else if (type == TYPE_A) {
            answers = 1;
            int ttlSeconds = 0;
            message.putShort(POINTER_TO_QUESTION)
                    .putShort(TYPE_A)
                    .putShort(CLASS_INTERNET)
                    .putInt(ttlSeconds);
            message.putShort((short) address.getAddress().length).put(address.getAddress());
        }
        // the header keeps its id and its one question, and counts no records other than the answers
        return message.putShort(2, (short) flags)
                .putShort(6, answers)
                .putInt(8, 0)
                .position();
    }

    @Override
    public void end() {
        sockets.forEach(DatagramSocket::close);
    }

    @Override
    public String lastWords() {
        return "name servers: " + state;
    }
}
