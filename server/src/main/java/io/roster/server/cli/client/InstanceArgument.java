// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ServiceRef;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name an instance and its service. */
final class InstanceArgument {

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Parameters(index = "1", paramLabel = "IP:PORT", description = "The address of the instance.")
    private String address = "";

    @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster of the instance. Default: DEFAULT.")
    private String cluster = "";

    ServiceRef service() {
        return service.ref();
    }

    InstanceKey key() {
        return key(address, cluster);
    }

    /** Fails with an {@link CommandException} if the address is malformed. An IPv6 address is in brackets. */
    static InstanceKey key(String address, String cluster) {
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        if (colon < 1 || !port.matches("\\d{1,5}")) {
            throw new CommandException("instance: " + address + " (expected: IP:PORT, such as 10.0.0.7:8080)");
        }
        return InstanceKey.newBuilder()
                .setIp(address.substring(0, colon).replaceAll("^\\[|]$", ""))
                .setPort(Integer.parseInt(port))
                .setCluster(cluster)
                .build();
    }

    /** The instance as commands name it. */
    String text() {
        return text(service(), address, cluster);
    }

    static String text(ServiceRef service, String address, String cluster) {
        return ServiceArgument.text(service) + ' ' + address + (cluster.isEmpty() ? "" : " --cluster " + cluster);
    }
}
