// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code register}. */
@Command(
        description =
                "Registers a persistent instance, such as a database. It stays until you deregister it, and the server "
                        + "checks its health by connecting to its port.")
final class RegisterCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Option(
            names = "--weight",
            paramLabel = "WEIGHT",
            description = "Its relative share of the traffic, from 0 to 10,000. Default: 1.")
    private double weight = 1;

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "A metadata entry. Can be repeated.")
    private final Map<String, String> metadata = new TreeMap<>();

    @Override
    protected void run(Connection server, PrintWriter out) {
        List<String> clusters = InstanceArgument.clusters(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        // It may replace an instance that takes calls.
        Optional<LastInstanceWarning> last =
                weight == 0 ? Optional.of(new LastInstanceWarning(server, instance.service())) : Optional.empty();
        String verb = NamedWrite.verb(Optional.of(InstanceArgument.isAmong(key, clusters)));
        String hint = Hints.ofNewService(server, invocation, instance.service().getName());
        print(
                server.registry()
                        .registerInstance(RegisterInstanceRequest.newBuilder()
                                .setService(instance.service())
                                .setInstance(Instance.newBuilder()
                                        .setIp(key.getIp())
                                        .setPort(key.getPort())
                                        .setCluster(key.getCluster())
                                        .setWeight(weight)
                                        .setEphemeral(false)
                                        .putAllMetadata(metadata))
                                .build()),
                verb + " instance " + Table.address(key) + " of " + ServiceArgument.label(instance.service())
                        + ". To remove it: roster deregister " + instance.text(key),
                out);
        if (!hint.isEmpty()) {
            invocation.warn("service " + ServiceArgument.label(instance.service()) + " is new." + hint);
        }
        last.ifPresent(warning -> warning.check(invocation));
    }
}
