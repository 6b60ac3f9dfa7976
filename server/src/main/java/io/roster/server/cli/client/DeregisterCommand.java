// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DeregisterInstanceResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.ServiceRef;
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
        if (!isRegistered(server)) {
            throw new CommandException("not found: instance " + instance.text());
        }
        DeregisterInstanceRequest.Builder request = DeregisterInstanceRequest.newBuilder()
                .setService(instance.service())
                .setInstance(instance.key());
        for (boolean isEphemeral : List.of(true, false)) {
            try {
                DeregisterInstanceResponse answer = server.registry()
                        .deregisterInstance(request.setEphemeral(isEphemeral).build());
                if (!isRegistered(server)) {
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
                "a connected program keeps it registered; stop that, or try: roster drain " + instance.text());
    }

    /** Other lists leave disabled instances out, or need an operator. */
    private boolean isRegistered(Connection server) {
        ServiceRef service = instance.service();
        InstanceKey key = instance.key();
        String cluster = key.getCluster().isEmpty() ? "DEFAULT" : key.getCluster();
        SearchRequest.Builder request = SearchRequest.newBuilder()
                .setText(Table.address(key))
                .setNamespace(service.getNamespace().isEmpty() ? "public" : service.getNamespace())
                .setGroup(service.getGroup().isEmpty() ? "DEFAULT_GROUP" : service.getGroup());
        return SearchCommand.pages(server, request).stream()
                .flatMap(page -> page.getServicesList().stream())
                .filter(found -> found.getSummary().getService().getName().equals(service.getName()))
                .flatMap(found -> found.getInstancesList().stream())
                .anyMatch(found -> found.getKey().getPort() == key.getPort()
                        && found.getKey().getCluster().equals(cluster));
    }
}
