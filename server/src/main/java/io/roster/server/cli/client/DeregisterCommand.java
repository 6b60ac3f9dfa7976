// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DeregisterInstanceResponse;
import io.roster.proto.v1.InstanceKey;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code deregister}. */
@Command(description = "Deregisters an instance that is persistent or has a lease (is kept alive by heartbeats).")
final class DeregisterCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Override
    void run(Connection server, PrintWriter out) {
        List<String> clusters = InstanceArgument.clusters(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        if (!InstanceArgument.isAmong(key, clusters)) {
            throw new CommandException("not found: instance " + instance.text(key));
        }
        DeregisterInstanceRequest.Builder request = DeregisterInstanceRequest.newBuilder()
                .setService(instance.service())
                .setInstance(key);
        for (boolean isEphemeral : List.of(true, false)) {
            try {
                DeregisterInstanceResponse answer = server.registry()
                        .deregisterInstance(request.setEphemeral(isEphemeral).build());
                if (!InstanceArgument.isAmong(key, InstanceArgument.clusters(server, instance.service(), key))) {
                    print(
                            answer,
                            answer.getUnconfirmed()
                                    ? "Deregistered. Not all subscribers have confirmed it yet."
                                    : "Deregistered.",
                            out);
                    return;
                }
            } catch (StatusRuntimeException refusal) {
                // NOT_FOUND: it is of another kind.
                if (refusal.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw refusal;
                }
            }
        }
        throw new CommandException(
                "a connected program keeps it registered; stop that, or try: roster drain " + instance.text(key));
    }
}
