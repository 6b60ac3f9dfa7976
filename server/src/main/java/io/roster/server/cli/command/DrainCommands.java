// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SingleInstance;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.DurationOptions;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Durations;
import io.roster.server.text.Host;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code drain}, {@code undrain} and {@code rehearse stop}. */
final class DrainCommands {

    private DrainCommands() {}

    @Command(
            description = "Takes an instance, host, zone or application out of traffic for a graceful shutdown, and "
                    + "waits until every subscriber has the new list, and cached lists have expired. Exits with 1 "
                    + "if the wait times out.")
    static final class Drain extends SelectingCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SERVICE",
                description =
                        "The service, to drain a single instance. In this form, -n and -g default to ROSTER_NAMESPACE and ROSTER_GROUP, or else to public and DEFAULT_GROUP, and --cluster to the cluster of the address.")
        private String service = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "IP:PORT", description = "The address of that instance.")
        private String address = "";

        @Option(
                names = "--dry-run",
                description =
                        "Show what each service would lose, and change nothing. Exits with 3 if a service would lose "
                                + "more than half of its healthy instances, or needs --force.")
        private boolean isDryRun;

        @Option(
                names = "--keep-listed",
                description =
                        "Set the weight of that instance to 0 instead of disabling it. Consumers that ignore weights, such as Dubbo, keep calling it.")
        private boolean isKeptListed;

        @Option(
                names = "--force",
                description = "With --ip, --zone or --app: drain even if consumers then get no healthy instance, or "
                        + "unhealthy ones.")
        private boolean isForced;

        @Option(names = "--hold", description = "Keep the drain until undrain, also for instances that register later.")
        private boolean isHeld;

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                description = "The reason for the drain. explain and undrain show it with your user name.")
        private String reason = "";

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                converter = DurationOptions.Seconds.class,
                description = "How many seconds to wait for consumers. Subscribers get at most 30 of them. Default: 15 "
                        + "for subscribers, and as long as Eureka clients, DNS resolvers and Nacos 1.x clients may "
                        + "cache the old list.")
        private @Nullable Integer timeoutS;

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (isSelecting() ? !service.isEmpty() || isKeptListed : address.isEmpty()) {
                throw whichInstances();
            }
            InstanceSelector selector = isSelecting()
                    ? toDrain(server, isHeld)
                    : single(server, service, address)
                            .mergeInstance(SingleInstance.newBuilder()
                                    .setKeepListed(isKeptListed)
                                    .build())
                            .build();
            if (isKeptListed && !isJson()) {
                invocation.progress(
                        "With --keep-listed, consumers that ignore weights, such as Dubbo, keep calling the instance.");
            }
            if (isDryRun) {
                invocation.warnOfIgnored("with --dry-run", "--force", "--timeout", "--hold", "--reason");
                dryRun(server, selector, out);
                return;
            }
            Duration timeout = timeoutS == null ? null : Duration.ofSeconds(timeoutS);
            DrainWait wait = new DrainWait(server, selector, invocation, timeout);
            if (!(isSelecting() ? drainAll(server, selector, wait, out) : drainOne(server, selector, wait, out))) {
                throw wait.unconfirmed();
            }
        }

        private boolean drainAll(Connection server, InstanceSelector selector, DrainWait wait, PrintWriter out) {
            DrainEffect effect = wait.finish(server.drains()
                    .drain(DrainAllRequest.newBuilder()
                            .setSelector(selector)
                            .setForce(isForced)
                            .setHold(isHeld)
                            .setReason(reason)
                            .setTimeoutMs(wait.serverTimeoutMs())
                            .setCallerAwaitsPolls(true)
                            .build()));
            print(effect, out);
            effect.getServicesList().stream()
                    .filter(each -> each.getLoss() == ServiceEffect.Loss.LOSS_ALL)
                    .forEach(each ->
                            invocation.warn(LastInstanceWarning.text(each.getService(), each.getFallsBackTo())));
            noteExpiry(effect.getExpiryMs());
            PropagationText.warnOfLost(effect.getLostMembersList(), invocation);
            if (effect.getInstances() == 0) {
                invocation.warn("no instance matches yet; the drain will apply to those that register later");
            }
            if (effect.getComplete() && !isJson()) {
                if (effect.getAlreadyDrained() > 0) {
                    out.println("Instances that were already drained: " + effect.getAlreadyDrained() + " of "
                            + effect.getInstances() + ". The undrain command below also returns them to traffic.");
                }
                out.println(Table.printable("Drained. All subscribers have the new lists. To undo it: roster undrain "
                        + options(selector) + (invocation.has(AllNamespaces.OPTION) ? " -A" : "")));
            }
            return effect.getComplete();
        }

        private boolean drainOne(Connection server, InstanceSelector selector, DrainWait wait, PrintWriter out) {
            invocation.warnOfIgnored("for one instance: it is drained even if it is the last", "--force");
            ServiceRef ref = selector.getInstance().getService();
            String callers = isJson() ? "" : DiagnosisCommands.callersOf(server, ref);
            if (!callers.isEmpty()) {
                out.println(Table.printable("Consumers: " + callers));
                out.flush();
            }
            LastInstanceWarning last = new LastInstanceWarning(server, ref);
            DrainResponse started = server.operator()
                    .drain(DrainRequest.newBuilder()
                            .setService(ref)
                            .setInstance(selector.getInstance().getKey())
                            .setHold(isHeld)
                            .setReason(reason)
                            .setKeepListed(isKeptListed)
                            .setTimeoutMs(wait.serverTimeoutMs())
                            .setCallerAwaitsPolls(true)
                            .build());
            last.check(invocation);
            DrainResponse drained = wait.finish(started);
            noteExpiry(drained.getExpiryMs());
            PropagationText.warnOfLost(drained.getPropagation().getLostMembersList(), invocation);
            if (drained.getMigrating()) {
                invocation.warn(MIGRATING);
            }
            if (drained.getIgnoringEmptyListCount() > 0) {
                invocation.warn(Table.printable(IGNORING + String.join(",", drained.getIgnoringEmptyListList())));
            }
            drained.getStillInTrafficList().forEach(this::warnOfTraffic);
            if (isJson()) {
                out.println(json(drained, true));
            } else if (drained.getPropagation().getComplete()) {
                out.println("Drained. All subscribers have the new list."
                        + (isKeptListed || drained.getStillInTrafficCount() > 0
                                ? ""
                                : " Let running requests finish, then stop the application."));
                out.println("To undo it: roster undrain " + options(selector));
            } else {
                PropagationText.print(drained.getPropagation(), out);
            }
            return drained.getPropagation().getComplete();
        }

        private void noteExpiry(long expiryMs) {
            if (expiryMs > 0 && !isJson()) {
                invocation.progress("The drain expires when an instance has been gone for "
                        + Durations.canonical(expiryMs) + ". For maintenance, repeat it with --hold.");
            }
        }
    }

    @Command(
            description =
                    "Ends the drain of an instance, host, zone or application. Without arguments, lists the active drains.")
    static final class Undrain extends SelectingCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SERVICE",
                description = "The service, to undrain a single instance. The defaults are those of drain.")
        private String service = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "IP:PORT", description = "The address of that instance.")
        private String address = "";

        @Option(
                names = "--ignore-not-found",
                description =
                        "Succeed if there is no such drain, as a startup script needs. Other failures still exit with 1.")
        private boolean ignoresNotFound;

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (!service.isEmpty() && (isSelecting() || address.isEmpty())) {
                throw whichInstances();
            }
            if (service.isEmpty() && !isSelecting()) {
                invocation.warnOfIgnored("for the list of drains", "--ignore-not-found");
                list(server, out);
                return;
            }
            try {
                undrain(server, out);
            } catch (StatusRuntimeException failure) {
                if (!ignoresNotFound || failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw failure;
                }
                invocation.progress(
                        "Nothing was changed: " + failure.getStatus().getDescription());
                if (isJson()) {
                    print(DrainEffect.getDefaultInstance(), out);
                }
            }
        }

        private void undrain(Connection server, PrintWriter out) {
            InstanceSelector selector = isSelecting() ? toUndrain(server) : drained(server);
            print(
                    server.drains()
                            .undrain(UndrainRequest.newBuilder()
                                    .setSelector(selector)
                                    .build()),
                    out);
        }

        /** An instance that is not registered may still be drained in another cluster than the default one. */
        private InstanceSelector drained(Connection server) {
            InstanceSelector.Builder selector = single(server, service, address);
            SingleInstance.Builder one = selector.getInstanceBuilder();
            if (ignoresNotFound && one.getKey().getCluster().isEmpty()) {
                List<String> clusters = server
                        .operator()
                        .listOverrides(ListOverridesRequest.newBuilder()
                                .setService(one.getService())
                                .build())
                        .getOverridesList()
                        .stream()
                        .filter(each -> each.getDrainsList().contains("instance"))
                        .map(InstanceOverride::getInstance)
                        .filter(key -> key.getPort() == one.getKey().getPort()
                                && Host.same(key.getIp(), one.getKey().getIp()))
                        .map(InstanceKey::getCluster)
                        .distinct()
                        .toList();
                one.setKey(InstanceArgument.among(one.getKey(), clusters));
            }
            return selector.build();
        }

        private void list(Connection server, PrintWriter out) {
            warnOfVariables();
            ListDrainsResponse all = server.drains()
                    .listDrains(ListDrainsRequest.newBuilder().setScope(scope()).build());
            Table table = new Table("DRAIN", "INSTANCES", "WHERE", "HOLD", "BY", "SINCE", "REASON");
            Stream.concat(all.getDrainsList().stream(), all.getSingleDrainsList().stream())
                    .forEach(each -> table.row(
                            options(each.getSelector()),
                            each.getInstances(),
                            each.getPartsList().stream()
                                    .map(part -> part.getScope().getNamespace()
                                            + '/'
                                            + part.getScope().getGroup())
                                    .collect(Collectors.joining(",")),
                            each.getDetails().getHold() ? "yes" : "no",
                            each.getDetails().getAuthor().isEmpty()
                                    ? "-"
                                    : each.getDetails().getAuthor(),
                            each.getDetails().getSinceMs() == 0
                                    ? "-"
                                    : Table.time(each.getDetails().getSinceMs()),
                            each.getDetails().getReason()));
            print(all, table, out);
        }
    }

    @Command(
            description = "Same as drain --dry-run. Exits with 3 if a service would lose more than half of its "
                    + "healthy instances.")
    static final class Rehearse extends SelectingCommand {

        @Override
        protected void run(Connection server, PrintWriter out) {
            dryRun(server, toDrain(server, false), out);
        }
    }
}
