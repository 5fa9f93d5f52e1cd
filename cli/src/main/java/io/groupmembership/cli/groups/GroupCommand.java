package io.groupmembership.cli.groups;

import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.server.ApiCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command whose first argument names a group. */
abstract class GroupCommand extends ApiCommand {
    @Mixin
    final NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GROUP", description = "The group's name.")
    String group = "";

    GroupCommand(Invocation invocation) {
        super(invocation);
    }

    final GroupClient groupClient() {
        return new GroupClient(servers.client(invocation), namespace.namespace(), group);
    }
}
