// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.ServiceRef;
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

    /** The name of a service; the group and the namespace only if they are not the default ones. */
    static String text(ServiceRef service) {
        String text = service.getName();
        if (!service.getGroup().equals("DEFAULT_GROUP")) {
            text += " -g " + service.getGroup();
        }
        return service.getNamespace().equals("public") ? text : text + " -n " + service.getNamespace();
    }
}
