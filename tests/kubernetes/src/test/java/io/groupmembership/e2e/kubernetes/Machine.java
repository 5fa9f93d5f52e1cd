package io.groupmembership.e2e.kubernetes;

import com.github.dockerjava.api.model.Network.Ipam;
import io.groupmembership.e2e.client.StartedResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;

/** A further machine of a Kubernetes of the test's own, with the faults that machines have. */
final class Machine implements StartedResources.Part {
    static final String SERVER = "server";
    private static final String TOKEN = "/var/lib/rancher/k3s/server/token";

    private final String name;
    private final Network network;
    private final String address;
    private final GenericContainer<?> container;

    private Machine(String name, Network network, String address) {
        this.name = name;
        this.network = network;
        this.address = address;
        this.container = new GenericContainer<>(DockerImageName.parse(Kubernetes.image()))
                .withPrivilegedMode(true)
                .withFileSystemBind("/sys/fs/cgroup", "/sys/fs/cgroup", BindMode.READ_WRITE)
                .withTmpFs(Map.of("/run", "", "/var/run", ""))
                .withNetwork(network)
                .withCreateContainerCmdModifier(command -> {
                    command.withHostName(name).withIpv4Address(address);
                    command.getHostConfig().withCgroupnsMode("host");
                })
                .withCommand("agent")
                .waitingFor(Wait.forLogMessage(".*Node controller sync successful.*", 1));
        Kubernetes.isolateCgroups(container);
    }

    /** The server and its network, which end after the machines. */
    private record Surroundings(K3sContainer server, Network network) implements StartedResources.Part {
        @Override
        public void end() {
            server.stop();
            network.close();
        }

        @Override
        public String lastWords() {
            return "server: see the logs of the machines";
        }
    }

    /** Starts the server and a machine besides; both end with the test's class. */
    static Machine startBesides(K3sContainer server) {
        return startBesides(server, "agent").getFirst();
    }

    /** Starts the server and machines with these names; all end with the test's class. */
    static List<Machine> startBesides(K3sContainer server, String... names) {
        // an address of one's own choice, to keep, wants a subnet of one's own choice
        String subnet = "10.213." + ThreadLocalRandom.current().nextInt(256);
        Network network = Network.builder()
                .createNetworkCmdModifier(command ->
                        command.withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(subnet + ".0/24"))))
                .build();
        StartedResources.add(new Surroundings(server.withNetwork(network).withNetworkAliases(SERVER), network));
        server.start();
        String token =
                Kubernetes.docker("exec", server.getContainerId(), "cat", TOKEN).strip();
        List<Machine> machines = new ArrayList<>();
        for (String name : names) {
            Machine machine = StartedResources.add(new Machine(name, network, subnet + "." + (200 + machines.size())));
            machine.container
                    .withEnv("K3S_URL", "https://" + SERVER + ":6443")
                    .withEnv("K3S_TOKEN", token)
                    .start();
            machines.add(machine);
        }
        return machines;
    }

    String name() {
        return name;
    }

    String containerId() {
        return container.getContainerId();
    }

    void pause() {
        Kubernetes.docker("pause", containerId());
    }

    void unpause() {
        Kubernetes.docker("unpause", containerId());
    }

    void cutOff() {
        Kubernetes.docker("network", "disconnect", network.getId(), containerId());
    }

    void reconnect() {
        Kubernetes.docker("network", "connect", "--ip", address, network.getId(), containerId());
    }

    void kill() {
        ContainerCheck.declareLossOf(name);
        Kubernetes.docker("kill", containerId());
    }

    void startAgain() {
        Kubernetes.docker("start", containerId());
    }

    @Override
    public void end() {
        container.stop();
    }

    @Override
    public String lastWords() {
        return "machine " + name() + ": " + container.getLogs();
    }
}
