package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The manual's steps for three machines work as they stand there: install, lose two, recover, restore. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "ip", "iptables", "curl"})
class ThreeMachinesIT {
    private static final String CHECK = "gm check --server 10.0.0.1:7700,10.0.0.2:7700,10.0.0.3:7700";

    @TempDir
    static Path directory;

    private static List<ManualCommand> manual(String page, String heading, int block) throws IOException {
        return ManualCommand.below(BuildHome.PATH.resolve("docs").resolve(page), heading)
                .get(block);
    }

    /** The steps that the manual shows for the first machine, for another one. */
    private static List<ManualCommand> as(String nodeId, int address, List<ManualCommand> steps) {
        return steps.stream()
                .map(step -> new ManualCommand(
                        step.text().replace("node-1", nodeId).replace("10.0.0.1", "10.0.0." + address), step.output()))
                .toList();
    }

    private static PackageMachine emptyNode(IsolatedMachine bridge, int number) throws Exception {
        PackageMachine machine = PackageMachine.start(bridge, directory, number);
        machine.type(as("node-" + number, number, manual("install.md", "Three machines", 0)));
        return machine;
    }

    /** Numbers count here, unlike in the manual's output. */
    private static void fails(PackageMachine machine, String command, String words) throws IOException {
        machine.type("! " + command + " >said 2>&1 && cat said && grep -qF -- \"" + words + "\" said", "");
    }

    private static void eventually(PackageMachine machine, String command, String words) throws IOException {
        machine.type(
                "until " + command + " >said 2>&1 && grep -qF -- '" + words + "' said; do cat said; sleep 1; done", "");
    }

    @Test
    void oneNodeGrowsToThreeLosesTwoIsRecoveredAndIsRestoredAtNewAddresses() throws Exception {
        IsolatedMachine bridge = PackageMachine.bridge(directory);
        PackageMachine survivor = installThreeAndLoseTwo(bridge);
        List<PackageMachine> added = recover(bridge, survivor);
        for (PackageMachine machine : added) {
            machine.destroy();
        }
        restore(bridge, survivor);
    }

    private static PackageMachine installThreeAndLoseTwo(IsolatedMachine bridge) throws Exception {
        PackageMachine first = PackageMachine.start(bridge, directory, 1);
        first.type(manual("install.md", "The Debian package", 0));
        eventually(first, "gm kv put early alone --server 127.0.0.1:7700", "early");
        PackageMachine second = emptyNode(bridge, 2);
        PackageMachine third = emptyNode(bridge, 3);
        fails(first, "gm nodes add node-2 --at 10.0.0.2:7740 --admin 127.0.0.1:7740", "set GM_HOST");

        first.type(manual("install.md", "Three machines", 0));
        List<ManualCommand> adding = manual("install.md", "Three machines", 1);
        first.type(adding.subList(0, 2));
        eventually(first, CHECK, "3 nodes; 1 more may fail");
        first.type(adding.subList(2, adding.size()));

        String secrets = "/var/lib/groupmembership/node/heartbeat.secrets";
        for (PackageMachine machine : List.of(first, second, third)) {
            machine.type("sudo grep -q '^2 ' " + secrets, "");
        }

        // the first node may fail, and the others reach it when it is back
        first.type("sudo systemctl stop groupmembership-node", "");
        eventually(second, "gm kv put late without-first --server 10.0.0.2:7700", "late");
        first.type("sudo systemctl start groupmembership-node", "");
        second.destroy();
        eventually(third, "gm kv put late without-second --server 10.0.0.3:7700", "late");
        eventually(third, "gm kv get late --server 10.0.0.3:7700", "without-second");

        // a node that is only cut off from Raft is not destroyed
        first.type("iptables -w -A INPUT -p tcp --dport 7710:7720 -j DROP", "");
        first.type("iptables -w -A OUTPUT -p tcp --dport 7710:7720 -j DROP", "");
        third.type("while curl --noproxy '*' 10.0.0.3:7740/v1/raft | grep -q '\"leader\":\"'; do sleep 0.3; done", "");
        fails(third, "gm recover node-3 --admin 10.0.0.3:7740 --destroyed node-1,node-2 --yes", "answers with data");
        first.destroy();
        return third;
    }

    private static List<PackageMachine> recover(IsolatedMachine bridge, PackageMachine survivor) throws Exception {
        survivor.type(manual("recovery.md", "Recovery outside Kubernetes", 0));
        survivor.type("gm kv get late --server 10.0.0.3:7700", "without-second");
        survivor.type("gm recover --admin 10.0.0.3:7740 -o json 2>/dev/null | grep -F '\"recoveryEpoch\" : 1,'", "");

        eventually(survivor, "gm check --server 10.0.0.3:7700", "the cluster has one node");

        List<PackageMachine> added = List.of(emptyNode(bridge, 1), emptyNode(bridge, 2));
        survivor.type(manual("recovery.md", "Recovery outside Kubernetes", 1));
        eventually(survivor, CHECK, "3 nodes; 1 more may fail");
        survivor.type("gm kv get early --server 10.0.0.1:7700", "alone");

        PackageMachine blocked = emptyNode(bridge, 4);
        // its start must not use up the time limit below
        eventually(blocked, "curl --noproxy '*' 127.0.0.1:7740/v1/raft", "node-4");
        blocked.type("iptables -w -A INPUT -p tcp --dport 7710 -j DROP", "");
        fails(
                survivor,
                "gm nodes add node-4 --at 10.0.0.4:7740 --admin 10.0.0.3:7740 --timeout 22s",
                "at 10.0.0.4:7710");
        blocked.destroy();
        return added;
    }

    private static void restore(IsolatedMachine bridge, PackageMachine survivor) throws Exception {
        fails(survivor, "gm backup early.gmbackup --volume /var/lib/groupmembership/node", "node-3 is running");
        survivor.type(manual("backup.md", "From a stopped volume", 0));
        survivor.type(manual("backup.md", "Restoring onto several machines", 0));
        for (int number = 1; number <= 3; number++) {
            String nodeId = "node-" + number;
            PackageMachine machine = PackageMachine.start(bridge, directory, 10 + number);
            Files.move(survivor.root.resolve("restored").resolve(nodeId), machine.root.resolve(nodeId));
            machine.type(as(
                    nodeId,
                    10 + number,
                    manual("install.md", "Three machines", 0).subList(0, 1)));
            machine.type(as(nodeId, 10 + number, manual("backup.md", "Restoring onto several machines", 1)));
        }
        eventually(
                survivor, "gm check --server 10.0.0.11:7700,10.0.0.12:7700,10.0.0.13:7700", "3 nodes; 1 more may fail");
        survivor.type("gm kv get early --server 10.0.0.11:7700", "alone");
        survivor.type("gm kv get late --server 10.0.0.13:7700", "without-second");
    }
}
