// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DeleteServiceRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.TimeArgument;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.text.Durations;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands {@code service ...}. */
final class ServiceCommands {

    private ServiceCommands() {}

    @Command(description = "Shows a service with its instance counts and settings.")
    static final class Get extends ServerCommand {

        @Mixin
        private final ServiceArgument service = new ServiceArgument();

        @Override
        protected void run(Connection server, PrintWriter out) {
            ServiceSummary summary = service.summaryIn(server);
            Table table = new Table("FIELD", "VALUE");
            table.row("service", summary.getService().getName());
            table.row("namespace", summary.getService().getNamespace());
            table.row("group", summary.getService().getGroup());
            if (!summary.getInheritedFrom().isEmpty()) {
                table.row("inherited from", summary.getInheritedFrom());
            }
            table.row("instances", counts(summary.getInstances(), summary.getHealthyInstances()));
            summary.getClustersList()
                    .forEach(each -> table.row(
                            "cluster " + each.getName(), counts(each.getInstances(), each.getHealthyInstances())));
            table.row("revision", summary.getRevision());
            table.row(
                    "protection threshold",
                    summary.getProtectionThreshold() + (summary.getProtected() ? " (reached)" : ""));
            table.row("self-preservation", summary.getSelfPreservation() ? "active" : "inactive");
            table.row("metadata", new TreeMap<>(summary.getDeclaration().getMetadataMap()));
            print(summary, table, out);
        }

        private static String counts(int enabled, int healthy) {
            return enabled + " enabled, " + healthy + " healthy";
        }
    }

    @Command(
            description =
                    "Changes the traffic rules or the protection threshold of a service. Other settings stay as they "
                            + "are. The value off removes a rule. Without options, shows the current values.")
    static final class SetRules extends ServerCommand {

        private static final String OFF = "off";

        @Mixin
        private final ServiceArgument service = new ServiceArgument();

        @Option(
                names = "--slow-start",
                paramLabel = "TIME",
                description = "Time over which a new instance ramps up to its full weight, such as 60s.")
        private @Nullable TimeArgument slowStart;

        @Option(
                names = "--same-zone",
                paramLabel = "COUNT",
                description = "Zone-aware routing: consumers get only instances in their own zone while at least this "
                        + "many are healthy.")
        private @Nullable String sameZone;

        @Option(
                names = "--addresses",
                paramLabel = "RULES",
                description = "Correct wrong registered addresses. 10.0.0.7=10.1.0.7 replaces one address; "
                        + "172.17.0.0/16=connection uses the address that the client connects from.")
        private @Nullable String addresses;

        @Option(
                names = "--protection-threshold",
                paramLabel = "RATIO",
                description = "From 0 to 1. If the share of healthy instances is at most this ratio, consumers get the "
                        + "unhealthy instances too, so that the healthy ones are not overloaded. off is the same as 0.")
        private @Nullable String threshold;

        @Override
        protected void run(Connection server, PrintWriter out) {
            Map<String, @Nullable String> rules = new LinkedHashMap<>();
            rules.put(TrafficRules.SLOW_START, slowStart == null ? null : canonical(slowStart));
            rules.put(TrafficRules.SAME_ZONE, sameZone);
            rules.put(TrafficRules.ADDRESSES, addresses == null ? null : AddressRules.canonical(addresses));
            SetServiceRequest.Builder request = SetServiceRequest.newBuilder();
            if (threshold != null) {
                request.setProtectionThreshold(ratio(threshold));
            } else if (rules.values().stream().allMatch(Objects::isNull)) {
                service.requireIn(server);
            }
            ServiceSummary summary = present(server);
            ServiceDeclaration.Builder declaration = summary.getDeclaration().toBuilder();
            rules.forEach((key, value) -> {
                if (OFF.equalsIgnoreCase(value)) {
                    declaration.removeMetadata(key);
                } else if (value != null) {
                    declaration.putMetadata(key, value);
                }
            });
            if (!declaration.build().equals(summary.getDeclaration())) {
                // The declaration is replaced as a whole, so it must still be the one that was read.
                request.setDeclaration(declaration).setExpectedRevision(summary.getSettingsRevision());
            }
            if (request.hasDeclaration() || request.hasProtectionThreshold()) {
                Optional<String> missing = summary.hasService() ? Optional.empty() : explainNotFound(server);
                summary = server.operator()
                        .setService(request.setService(service.ref()).build());
                missing.ifPresent(hint -> invocation.warn("a service without instances was created. " + hint));
            }
            if (!summary.getInheritedFrom().isEmpty()) {
                invocation.warn("the service is inherited, so the rules of namespace " + summary.getInheritedFrom()
                        + " apply until it has instances of its own");
            }
            Table table = new Table("RULE", "VALUE");
            rules.keySet()
                    .forEach(key ->
                            table.row(key.substring(key.indexOf('.') + 1), declaration.getMetadataOrDefault(key, OFF)));
            table.row(
                    "protection-threshold",
                    summary.getProtectionThreshold() == 0 ? OFF : summary.getProtectionThreshold());
            print(summary, table, out);
        }

        private double ratio(String typed) {
            if (OFF.equalsIgnoreCase(typed)) {
                return 0;
            }
            if (!typed.matches("\\d*\\.?\\d+") || Double.parseDouble(typed) > 1) {
                throw invocation.wrong("--protection-threshold: " + Text.shown(typed)
                        + " (expected: a number from 0 to 1, such as 0.3, or off)");
            }
            return Double.parseDouble(typed);
        }

        private static String canonical(TimeArgument duration) {
            String typed = duration.typed();
            if (OFF.equalsIgnoreCase(typed) || Durations.canonicalMillis(typed) != Durations.INVALID) {
                return typed;
            }
            return Durations.canonical(duration.durationMs("--slow-start"));
        }

        /** Rules can be set before the first instance is registered. */
        private ServiceSummary present(Connection server) {
            try {
                return server.registry()
                        .getService(GetServiceRequest.newBuilder()
                                .setService(service.ref())
                                .build());
            } catch (StatusRuntimeException refusal) {
                if (refusal.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw refusal;
                }
                return ServiceSummary.getDefaultInstance();
            }
        }
    }

    @Command(description = "Deletes a service that has no instances, including its settings.")
    static final class Delete extends ServerCommand {

        @Mixin
        private final ServiceArgument service = new ServiceArgument();

        @Option(names = "--force", description = "Delete it even if applications subscribe to it.")
        private boolean isForced;

        @Override
        protected void run(Connection server, PrintWriter out) {
            String callers = isForced ? "" : DiagnosisCommands.callersOf(server, service.ref());
            if (!callers.isEmpty()) {
                throw new CommandException("The service was not deleted, because it still has subscribers: " + callers
                        + ". Stop them first, or delete it anyway with --force.");
            }
            print(
                    server.operator()
                            .deleteService(DeleteServiceRequest.newBuilder()
                                    .setService(service.ref())
                                    .build()),
                    "Deleted service " + ServiceArgument.label(service.ref()) + '.',
                    out);
        }
    }
}
