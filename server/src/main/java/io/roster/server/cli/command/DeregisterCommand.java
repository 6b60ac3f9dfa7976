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
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code deregister}. */
@Command(
        description =
                "Deregisters an instance that is persistent, is kept alive by heartbeats, or has lost its client. An "
                        + "instance of a connected client cannot be deregistered: use roster drain for it.")
final class DeregisterCommand extends ServerCommand {

    private static final List<Boolean> EPHEMERAL_FIRST = List.of(true, false);

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        InstanceKey key = listedKey(server);
        // The registration may still be on its way from another member. A deregistration makes the server catch up.
        Iterator<Boolean> kinds = EPHEMERAL_FIRST.iterator();
        while (key == null && kinds.hasNext()) {
            DeregisterInstanceResponse answer = send(server, instance.key(), kinds.next());
            if (answer != null) {
                printResult(answer, out);
                return;
            }
            key = listedKey(server);
        }
        if (key == null) {
            throw CommandException.notFound("Instance " + Table.address(instance.key()) + " of service "
                    + ServiceArgument.label(instance.service()) + " was not found.");
        }
        deregisterListed(server, key, out);
    }

    /** Null if the server does not know the instance. */
    private @Nullable InstanceKey listedKey(Connection server) {
        List<String> clusters = InstanceArgument.clusters(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        return InstanceArgument.isAmong(key, clusters) ? key : null;
    }

    private void deregisterListed(Connection server, InstanceKey key, PrintWriter out) {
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
        printResult(answer.toBuilder().setUnconfirmed(isUnconfirmed).build(), out);
        last.check(invocation);
    }

    private void printResult(DeregisterInstanceResponse answer, PrintWriter out) {
        print(
                answer,
                answer.getUnconfirmed() ? "Deregistered. Not all subscribers have confirmed it yet." : "Deregistered.",
                out);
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
        for (boolean isEphemeral : EPHEMERAL_FIRST) {
            DeregisterInstanceResponse answer = send(server, key, isEphemeral);
            if (answer != null && !spellings(server, key).contains(key.getIp())) {
                return answer;
            }
        }
        throw new CommandException("The instance was not deregistered, because a connected client keeps it registered. "
                + "Stop that client, or take the instance out of traffic with: roster drain " + instance.text(key));
    }

    /** Null if there is no such instance of this kind. */
    private @Nullable DeregisterInstanceResponse send(Connection server, InstanceKey key, boolean isEphemeral) {
        try {
            return server.registry()
                    .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                            .setService(instance.service())
                            .setInstance(key)
                            .setEphemeral(isEphemeral)
                            .build());
        } catch (StatusRuntimeException refusal) {
            if (refusal.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw refusal;
            }
            return null;
        }
    }
}
