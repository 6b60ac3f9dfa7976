// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import io.roster.server.text.Host;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code override}. */
@Command(
        description = "Overrides the weight, metadata or enabled state that an instance has registered, or removes the "
                + "override.")
final class OverrideCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Option(
            names = "--enabled",
            arity = "1",
            paramLabel = "BOOLEAN",
            description = "false hides the instance from consumers; true shows it.")
    private @Nullable Boolean isEnabled;

    @Option(
            names = "--weight",
            paramLabel = "WEIGHT",
            description = "Its relative share of the traffic, from 0 to 10,000.")
    private @Nullable Double weight;

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "A metadata entry. Can be repeated.")
    private final Map<String, String> metadata = new TreeMap<>();

    @Option(names = "--remove", description = "Remove the override: the registered values apply again.")
    private boolean isRemoved;

    @Override
    protected void run(Connection server, PrintWriter out) {
        LastInstanceWarning last = new LastInstanceWarning(server, instance.service());
        if (isRemoved) {
            invocation.warnOfIgnored(
                    "with --remove: the whole override is removed", "--enabled", "--weight", "--metadata");
            server.operator()
                    .removeOverride(RemoveOverrideRequest.newBuilder()
                            .setService(instance.service())
                            .setInstance(overridden(server))
                            .build());
            last.check(invocation);
            out.println(
                    isJson()
                            ? "{}"
                            : "Override removed. The registered values apply again, unless the instance's host, zone "
                                    + "or application is drained.");
            return;
        }
        List<String> clusters = InstanceArgument.clustersWithInherited(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        SetOverrideRequest.Builder request = SetOverrideRequest.newBuilder()
                .setService(instance.service())
                .setInstance(key)
                .putAllMetadata(metadata);
        Optional.ofNullable(isEnabled).ifPresent(request::setEnabled);
        Optional.ofNullable(weight).ifPresent(request::setWeight);
        InstanceOverride override = server.operator().setOverride(request.build());
        last.check(invocation);
        if (!InstanceArgument.isAmong(key, clusters)) {
            invocation.warn("found no instance " + Table.address(key) + " of "
                    + ServiceArgument.label(instance.service()) + "; the override applies once it registers");
        }
        if (override.getDrainsCount() > 0) {
            invocation.warn(
                    Table.printable("the instance stays drained: " + String.join(", ", override.getDrainsList())));
        }
        String done = "Overridden. To undo it: roster override " + instance.text(key, " --remove");
        if (isJson() || Terminal.isPresent()) {
            print(override, done, out);
        } else {
            // Scripts read JSON here also without the option.
            out.println(json(override, true));
            out.flush();
            invocation.progress(done);
        }
    }

    /** The instance whose override is meant. It need not be registered any more. */
    private InstanceKey overridden(Connection server) {
        InstanceKey key = instance.key();
        if (!key.getCluster().isEmpty()) {
            return key;
        }
        List<String> clusters = server
                .operator()
                .listOverrides(ListOverridesRequest.newBuilder()
                        .setService(instance.service())
                        .build())
                .getOverridesList()
                .stream()
                .map(InstanceOverride::getInstance)
                .filter(each -> each.getPort() == key.getPort() && Host.same(each.getIp(), key.getIp()))
                .map(InstanceKey::getCluster)
                .distinct()
                .toList();
        return clusters.isEmpty()
                ? InstanceArgument.find(server, instance.service(), key)
                : InstanceArgument.among(key, clusters);
    }
}
