// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.Propagation;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code subscribers}. */
@Command(
        description =
                "Lists the subscribers of a service, and shows whether each has received its current instance list. "
                        + "To see which applications depend on the service, use roster callers.")
final class SubscribersCommand extends ServerCommand {

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        Propagation propagation = server.operator()
                .getPropagation(GetPropagationRequest.newBuilder()
                        .setService(service.ref())
                        .build());
        if (propagation.getSubscribers() == 0) {
            service.requireIn(server);
        }
        PropagationText.warnOfLost(propagation.getLostMembersList(), invocation);
        if (isJson()) {
            out.println(json(propagation, true));
        } else {
            PropagationText.print(propagation, out);
        }
    }
}
