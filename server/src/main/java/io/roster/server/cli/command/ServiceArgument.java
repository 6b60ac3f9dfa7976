// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.text.Shell;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that name a service. */
final class ServiceArgument {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
    private String name = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    ServiceRef ref() {
        return group.service(name);
    }

    /** Fails if the service does not exist. */
    void requireIn(Connection server) {
        var unused = summaryIn(server);
    }

    /** Reads the service; fails if it does not exist. */
    ServiceSummary summaryIn(Connection server) {
        return summaryIn(server, ref());
    }

    static ServiceSummary summaryIn(Connection server, ServiceRef service) {
        try {
            return server.registry()
                    .getService(
                            GetServiceRequest.newBuilder().setService(service).build());
        } catch (StatusRuntimeException refusal) {
            if (refusal.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw refusal;
            }
            throw CommandException.notFound("Service " + label(service) + " was not found.");
        }
    }

    /** A service in a sentence, such as {@code orders (namespace prod)}. The default group is left out. */
    static String label(ServiceRef service) {
        return service.getName() + " (namespace "
                + (service.getNamespace().isEmpty() ? "public" : service.getNamespace())
                + (List.of("", "DEFAULT_GROUP").contains(service.getGroup()) ? "" : ", group " + service.getGroup())
                + ')';
    }

    /** A service in a table cell: its {@link #label}, or only its name in the default namespace and group. */
    static String text(ServiceRef service) {
        return Shell.scope(service.getGroup(), service.getNamespace()).isEmpty() ? service.getName() : label(service);
    }

    /** A service as the arguments of a command: the group and the namespace only if they are not the default ones. */
    static String arguments(ServiceRef service) {
        return Shell.arguments(List.of(service.getName()), Shell.scope(service.getGroup(), service.getNamespace()));
    }
}
