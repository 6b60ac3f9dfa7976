// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.server.cli.command.common.CommandException;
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
import java.util.stream.Stream;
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
            description =
                    "false hides the instance from consumers; true shows it. For a drained instance, true only ends "
                            + "its own drain without --hold, and the registered value applies again.")
    private @Nullable Boolean isEnabled;

    @Option(
            names = "--weight",
            paramLabel = "WEIGHT",
            description = "Its relative share of the traffic, from 0 to 10,000.")
    private @Nullable Double weight;

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "A metadata entry. Can be repeated. Other entries of the override stay.")
    private final Map<String, String> metadata = new TreeMap<>();

    @Option(names = "--remove", description = "Remove the override: the registered values apply again. Drains stay.")
    private boolean isRemoved;

    @Override
    protected void run(Connection server, PrintWriter out) {
        LastInstanceWarning last = new LastInstanceWarning(server, instance.service());
        if (isRemoved) {
            invocation.warnOfIgnored(
                    "with --remove: the whole override is removed", "--enabled", "--weight", "--metadata");
            InstanceKey key = overridden(server);
            List<String> drains = drainsOf(server, key);
            server.operator()
                    .removeOverride(RemoveOverrideRequest.newBuilder()
                            .setService(instance.service())
                            .setInstance(key)
                            .build());
            last.check(invocation);
            warnOfDrains(drains);
            out.println(
                    isJson()
                            ? "{}"
                            : "Override removed. The registered values apply again, unless the instance is drained.");
            return;
        }
        List<String> clusters = InstanceArgument.clustersWithInherited(server, instance.service(), instance.key());
        InstanceKey key = InstanceArgument.among(instance.key(), clusters);
        SetOverrideRequest.Builder request = SetOverrideRequest.newBuilder()
                .setService(instance.service())
                .setInstance(key)
                .putAllAddedMetadata(metadata);
        Optional.ofNullable(isEnabled).ifPresent(request::setEnabled);
        Optional.ofNullable(weight).ifPresent(request::setWeight);
        boolean enables = Boolean.TRUE.equals(isEnabled);
        List<String> drains = enables || weight != null ? drainsOf(server, key) : List.of();
        InstanceOverride override = server.operator().setOverride(request.build());
        last.check(invocation);
        if (!InstanceArgument.isAmong(key, clusters)) {
            invocation.warn("found no instance " + Table.address(key) + " of "
                    + ServiceArgument.label(instance.service()) + "; the override applies once it registers");
        }
        warnOfDrains(override.getDrainsList());
        String done = outcome(key, !drains.isEmpty(), override.getDrainsCount() > 0);
        if (isJson() || Terminal.isPresent()) {
            print(override, done, out);
        } else {
            // Scripts read JSON here also without the option.
            out.println(json(override, true));
            out.flush();
            invocation.progress(done);
        }
    }

    /** {@code enabled=true} is not stored for a drained instance, so there is nothing to undo. */
    private String outcome(InstanceKey key, boolean wasDrained, boolean isDrained) {
        if (!Boolean.TRUE.equals(isEnabled) || !(wasDrained || isDrained)) {
            return "Overridden. To undo it: roster override " + instance.text(key, " --remove");
        }
        return isDrained
                ? "Not enabled, because the drain goes on. roster undrain lists the drains, and ends them."
                : "The drain has ended. The application decides again whether the instance is enabled.";
    }

    /** The drains of an instance before the change. Rejects a change that would end one on a server of 0.9. */
    private List<String> drainsOf(Connection server, InstanceKey key) {
        List<InstanceOverride> drained = overridesAt(server, key)
                .filter(each -> key.getCluster().isEmpty()
                        || key.getCluster().equals(each.getInstance().getCluster()))
                .filter(each -> each.getDrainsCount() > 0)
                .toList();
        if (drained.stream().anyMatch(each -> each.getDrainsList().contains("instance") && !each.hasWithoutDrains())) {
            throw new CommandException("Nothing was changed: the instance is drained, and a server older than 0.10 may "
                    + "end the drain with this change. Run roster undrain first, or upgrade the server.");
        }
        return drained.stream()
                .flatMap(each -> each.getDrainsList().stream())
                .distinct()
                .toList();
    }

    private void warnOfDrains(List<String> drains) {
        if (!drains.isEmpty()) {
            invocation.warn(Table.printable("the instance stays drained: " + String.join(", ", drains)));
        }
    }

    /** The instance whose override is meant. It need not be registered any more. */
    private InstanceKey overridden(Connection server) {
        InstanceKey key = instance.key();
        if (!key.getCluster().isEmpty()) {
            return key;
        }
        List<String> clusters = overridesAt(server, key)
                .map(InstanceOverride::getInstance)
                .map(InstanceKey::getCluster)
                .distinct()
                .toList();
        return clusters.isEmpty()
                ? InstanceArgument.find(server, instance.service(), key)
                : InstanceArgument.among(key, clusters);
    }

    private Stream<InstanceOverride> overridesAt(Connection server, InstanceKey key) {
        ListOverridesRequest request =
                ListOverridesRequest.newBuilder().setService(instance.service()).build();
        return server.operator().listOverrides(request).getOverridesList().stream()
                .filter(each -> each.getInstance().getPort() == key.getPort()
                        && Host.same(each.getInstance().getIp(), key.getIp()));
    }
}
