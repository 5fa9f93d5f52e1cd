package io.groupmembership.cli.groups;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.server.ApiCommand;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.MonitoredMembers;
import io.groupmembership.protocol.api.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the nodes of the cluster, or the members that one of them monitors. */
@Command(name = "nodes", description = "List the nodes, or the members that one node monitors; or change the nodes.")
public final class NodesCommand extends ApiCommand {
    @Mixin
    private final StaleOption consistency = new StaleOption();

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "List the members that this node monitors.")
    private Optional<String> node = Optional.empty();

    public NodesCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        String path = node.map(ApiPath::nodeMembers).orElse(ApiPath.NODES);
        byte[] body = ApiErrors.requireSuccess(servers.client(invocation).send(consistency.apply(Request.get(path))))
                .body();
        if (output.isJson()) {
            invocation.print(Json.indent(body));
        } else if (node.isPresent()) {
            members(Json.read(body, MonitoredMembers.class)).print(invocation.out());
        } else {
            nodes(Json.read(body, Nodes.class)).print(invocation.out());
        }
        return ExitCode.OK;
    }

    private Table nodes(Nodes nodes) {
        List<String> headings = new ArrayList<>(List.of("NODE", "ADDRESS", "ROLE", "TERM", "LIVE", "MEMBERS"));
        if (output.isWide()) {
            headings.addAll(List.of("UDP", "HASHKEY"));
        }
        headings.addAll(List.of("RELEASE", "FORMAT LEVEL"));
        Table table = new Table(headings.toArray(String[]::new));
        for (Nodes.Node n : nodes.nodes()) {
            List<Object> row = new ArrayList<>(
                    List.of(n.nodeId(), n.address(), n.role(), nodes.term(), n.live() ? "yes" : "no", n.members()));
            if (output.isWide()) {
                row.addAll(List.of(n.udp(), n.hashKey()));
            }
            row.add(Objects.requireNonNullElse(n.release(), "-"));
            row.add(nodes.formatLevel() + " (" + support(n) + ")");
            table.row(row.toArray());
        }
        return table;
    }

    private static String support(Nodes.Node node) {
        if (node.knownFormatLevel() == null) {
            return "no answer";
        }
        return "knows " + node.knownFormatLevel()
                + (node.maxFormatLevel() == null ? "" : ", holds at " + node.maxFormatLevel());
    }

    private static Table members(MonitoredMembers monitored) {
        Table table = new Table("NAMESPACE", "GROUP", "MEMBER", "INCARNATION", "EPOCH", "HEARTBEAT", "TO");
        monitored
                .members()
                .forEach(m -> table.row(
                        m.namespace(),
                        m.group(),
                        m.memberId(),
                        m.incarnation(),
                        m.assignmentEpoch(),
                        m.heartbeat(),
                        m.heartbeatAddress()));
        return table;
    }
}
