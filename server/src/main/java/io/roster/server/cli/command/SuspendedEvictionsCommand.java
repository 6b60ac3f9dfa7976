// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ListHeldRemovalsRequest;
import io.roster.proto.v1.ListHeldRemovalsResponse;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code held}. */
@Command(
        description =
                "Lists the evictions that self-preservation has suspended, or resolves those of one service. When "
                        + "many instances of a service disappear at once, the cause may be a network partition, so they "
                        + "stay listed.")
final class SuspendedEvictionsCommand extends ServerCommand {

    @Parameters(arity = "0..1", paramLabel = "SERVICE", description = "Only this service. Default: all.")
    private String name = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(
            names = "--decide",
            paramLabel = "DECISION",
            description = "Resolve the suspended evictions of SERVICE: remove (the instances are down) or keep "
                    + "(network partition).")
    private @Nullable Decision decision;

    private enum Decision {
        remove,
        keep
    }

    @Override
    protected void run(Connection server, PrintWriter out) {
        ServiceRef service = group.service(name);
        if (decision != null) {
            var resolved = server.operator()
                    .resolveHeldRemovals(ResolveHeldRemovalsRequest.newBuilder()
                            .setService(service)
                            .setDecision(
                                    decision == Decision.keep
                                            ? ResolveHeldRemovalsRequest.Decision.DECISION_KEEP
                                            : ResolveHeldRemovalsRequest.Decision.DECISION_REMOVE)
                            .build());
            out.println(json(resolved, true));
            invocation.warnIfIncomplete(resolved.getProblem());
            return;
        }
        if (name.isEmpty()) {
            invocation.warnOfIgnored("without SERVICE: all namespaces and groups are listed", "--namespace", "--group");
        }
        ListHeldRemovalsRequest.Builder request = ListHeldRemovalsRequest.newBuilder();
        ListHeldRemovalsResponse held =
                server.operator().listHeldRemovals((name.isEmpty() ? request : request.setService(service)).build());
        invocation.warnIfIncomplete(held.getProblem());
        if (isJson()) {
            out.println(json(held, true));
            return;
        }
        Table table = new Table("NAMESPACE", "GROUP", "SERVICE", "SUSPENDED", "ALIVE", "EXPECTED", "KEPT");
        held.getHeldRemovalsList()
                .forEach(each -> table.serviceRow(
                        each.getService(),
                        each.getHeld(),
                        each.getAlive(),
                        each.getExpected(),
                        each.getKept() ? "yes" : "no"));
        table.print(out);
        if (held.getHeldRemovalsCount() > 0) {
            out.println(
                    "SUSPENDED instances have lost their clients, but are still listed. EXPECTED is the recent number of");
            out.println(
                    "instances; it falls to ALIVE during the self-preservation window. To decide now, use --decide.");
        }
    }
}
