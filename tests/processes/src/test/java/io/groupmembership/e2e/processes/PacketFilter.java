package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Drops packets until it is closed. */
public final class PacketFilter implements StartedResources.Part {
    private static final String PORTS = "-m multiport --dports ";

    private final List<String> rule;
    private boolean set = true;

    /** @param rule the chain, and what its packets are like */
    private PacketFilter(List<String> rule) {
        this.rule = rule;
    }

    /** @param match which UDP packets on the loopback interface, as iptables is told */
    static PacketFilter udp(String... match) throws IOException, InterruptedException {
        return drop("INPUT -i lo -p udp " + String.join(" ", match));
    }

    /** TCP packets to these ports on the loopback interface, whoever sends them. */
    static PacketFilter tcpTo(List<Integer> ports) throws IOException, InterruptedException {
        return drop("INPUT -i lo -p tcp " + PORTS + joined(ports));
    }

    /** TCP packets to these ports that processes of a group of users send. */
    public static PacketFilter tcpOf(int groupId, List<Integer> ports) throws IOException, InterruptedException {
        return drop("OUTPUT -p tcp -m owner --gid-owner " + groupId + " " + PORTS + joined(ports));
    }

    private static String joined(List<Integer> ports) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static PacketFilter drop(String match) throws IOException, InterruptedException {
        List<String> rule = List.of((match + " -j DROP").split(" "));
        if (!run("-I", rule)) {
            throw new IOException("iptables takes no rule " + match);
        }
        return StartedResources.add(new PacketFilter(rule));
    }

    private static boolean run(String command, List<String> more) throws InterruptedException {
        List<String> words = new ArrayList<>(List.of("iptables", "-w", command));
        words.addAll(more);
        return Tool.status(words.toArray(String[]::new)) == 0;
    }

    @Override
    public void end() {
        if (!set) {
            return;
        }
        set = false;
        try {
            if (!run("-D", rule)) {
                throw new IllegalStateException("iptables keeps the rule " + rule);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String lastWords() {
        return "dropped " + (set ? "still" : "no more") + ": " + rule;
    }
}
