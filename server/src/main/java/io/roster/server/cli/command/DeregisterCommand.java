// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DeregisterInstanceResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Host;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code deregister}. */
@Command(
        description = "Deregisters an instance that is persistent or is kept alive by heartbeats. An instance of a "
                + "connected client cannot be deregistered: use roster drain for it.")
final class DeregisterCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        List<String> clusters = InstanceArgument.clusters(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        if (!InstanceArgument.isAmong(key, clusters)) {
            throw CommandException.notFound("Instance " + Table.address(key) + " of service "
                    + ServiceArgument.label(instance.service()) + " was not found.");
        }
        LastInstanceWarning last = new LastInstanceWarning(server, instance.service());
        boolean isUnconfirmed = false;
        DeregisterInstanceResponse answer = DeregisterInstanceResponse.getDefaultInstance();
        for (String spelling : spellings(server, key)) {
            // The deregistration of another spelling may have removed this one too.
            if (spellings(server, key).contains(spelling)) {
                answer = deregister(server, key.toBuilder().setIp(spelling).build());
                isUnconfirmed |= answer.getUnconfirmed();
            }
        }
        print(
                answer.toBuilder().setUnconfirmed(isUnconfirmed).build(),
                isUnconfirmed ? "Deregistered. Not all subscribers have confirmed it yet." : "Deregistered.",
                out);
        last.check(invocation);
    }

    /** One call removes one spelling of an address. Under an address rule, the server finds the instance itself. */
    private List<String> spellings(Connection server, InstanceKey key) {
        return InstanceArgument.registered(server, instance.service(), key).stream()
                .filter(each -> InstanceArgument.isAmong(key, List.of(each.getCluster())))
                .map(each -> Host.same(each.getIp(), key.getIp()) ? each.getIp() : key.getIp())
                .distinct()
                .toList();
    }

    private DeregisterInstanceResponse deregister(Connection server, InstanceKey key) {
        DeregisterInstanceRequest.Builder request = DeregisterInstanceRequest.newBuilder()
                .setService(instance.service())
                .setInstance(key);
        for (boolean isEphemeral : List.of(true, false)) {
            try {
                DeregisterInstanceResponse answer = server.registry()
                        .deregisterInstance(request.setEphemeral(isEphemeral).build());
                if (!spellings(server, key).contains(key.getIp())) {
                    return answer;
                }
            } catch (StatusRuntimeException refusal) {
                // NOT_FOUND: it is of another kind.
                if (refusal.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw refusal;
                }
            }
        }
        throw new CommandException(
                "The instance was not deregistered, because a connected client keeps it registered, or one "
                        + "in its grace period. Stop that "
                        + "client, or take the instance out of traffic with: roster drain " + instance.text(key));
    }
}
