// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.UndrainRequest;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code drain}, {@code undrain} and {@code rehearse stop}. */
final class DrainCommands {

    private DrainCommands() {}

    @Command(
            description = "Takes an instance, host, zone or application out of traffic for a graceful shutdown, and "
                    + "waits until every subscriber has the new list. Exits with 1 if the wait for subscribers "
                    + "times out.")
    static final class Drain extends SelectingCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SERVICE",
                description =
                        "The service of one instance. Then -n and -g default to their variables, else to public and DEFAULT_GROUP, and --cluster to DEFAULT.")
        private String service = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "IP:PORT", description = "The address of that instance.")
        private String address = "";

        @Option(
                names = "--dry-run",
                description =
                        "With --ip, --zone or --app: show what each service would lose, and change nothing. Exits "
                                + "with 3 if a service would lose more than half of its healthy instances.")
        private boolean isDryRun;

        @Option(names = "--keep-listed", description = "Set the weight of that instance to 0 instead of disabling it.")
        private boolean isKeptListed;

        @Option(
                names = "--force",
                description = "With --ip, --zone or --app: also drain the last healthy instances of a service.")
        private boolean isForced;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "10",
                description = "How long to wait, 1 to 30. Default: 10.")
        private int timeoutS;

        @Override
        void run(Connection server, PrintWriter out) {
            if (isSelecting() ? !service.isEmpty() || isKeptListed : address.isEmpty()) {
                throw invocation.wrong(
                        "which instances? (expected: SERVICE IP:PORT, or only one of --ip, --zone and --app)");
            }
            if (isDryRun) {
                if (!isSelecting()) {
                    throw invocation.wrong(
                            "--dry-run does not take SERVICE IP:PORT; nothing was changed (expected: one of --ip, --zone and --app)");
                }
                invocation.warnOfIgnored("with --dry-run", "--force", "--timeout");
                dryRun(server, out);
            } else if (!(isSelecting() ? drainAll(server, out) : drainOne(server, out))) {
                throw new CommandException("not all subscribers know yet; repeat the command to wait again");
            }
        }

        private boolean drainAll(Connection server, PrintWriter out) {
            DrainEffect effect = send(selector -> server.drains()
                    .drain(DrainAllRequest.newBuilder()
                            .setSelector(selector)
                            .setForce(isForced)
                            .setTimeoutMs(timeoutS * 1_000L)
                            .build()));
            print(effect, out);
            if (effect.getComplete() && !isJson()) {
                if (effect.getAlreadyDrained() > 0) {
                    out.println("Already drained: " + effect.getAlreadyDrained() + " of " + effect.getInstances()
                            + " instances. The undrain below brings them back, too.");
                }
                out.println(Table.printable(
                        "All subscribers have the new lists. To undo it: roster undrain " + options(selector())));
            }
            return effect.getComplete();
        }

        private boolean drainOne(Connection server, PrintWriter out) {
            invocation.warnOfIgnored("for one instance: it is drained even if it is the last", "--force");
            ServiceRef ref = ServiceRef.newBuilder()
                    .setNamespace(namespace)
                    .setGroup(group)
                    .setName(service)
                    .build();
            InstanceKey instance = InstanceArgument.key(address, cluster);
            String callers = isJson() ? "" : DiagnosisCommands.callersOf(server, ref);
            if (!callers.isEmpty()) {
                out.println(Table.printable("Callers: " + callers));
                out.flush();
            }
            DrainResponse drained = server.operator()
                    .drain(DrainRequest.newBuilder()
                            .setService(ref)
                            .setInstance(instance)
                            .setKeepListed(isKeptListed)
                            .setTimeoutMs(timeoutS * 1_000L)
                            .build());
            if (isJson()) {
                out.println(json(drained, true));
            } else if (drained.getPropagation().getComplete()) {
                out.println("All subscribers have the new list. Let running requests finish, then stop the program.");
                out.println("To bring it back: roster override " + InstanceArgument.text(ref, address, cluster)
                        + " --remove");
            } else {
                PropagationText.print(drained.getPropagation(), out);
            }
            return drained.getPropagation().getComplete();
        }
    }

    @Command(
            description = "Returns a drained host, zone or application to traffic. Without --ip, --zone or --app, "
                    + "lists the active drains.")
    static final class Undrain extends SelectingCommand {

        @Override
        void run(Connection server, PrintWriter out) {
            if (isSelecting()) {
                print(
                        send(selector -> server.drains()
                                .undrain(UndrainRequest.newBuilder()
                                        .setSelector(selector)
                                        .build())),
                        out);
            } else {
                list(server, out);
            }
        }

        private void list(Connection server, PrintWriter out) {
            warnOfVariables();
            ListDrainsResponse all = server.drains()
                    .listDrains(ListDrainsRequest.newBuilder().setScope(scope()).build());
            if (isNarrowed() && !all.hasScope()) {
                throw serverTooOld();
            }
            Table table = new Table("DRAIN", "INSTANCES", "WHERE");
            all.getDrainsList()
                    .forEach(each -> table.row(
                            options(each.getSelector()),
                            each.getInstances(),
                            each.getPartsList().stream()
                                    .map(part -> part.getScope().getNamespace()
                                            + '/'
                                            + part.getScope().getGroup())
                                    .collect(Collectors.joining(","))));
            print(all, table, out);
        }
    }

    @Command(
            description = "Same as drain --dry-run. Exits with 3 if a service would lose more than half of its "
                    + "healthy instances.")
    static final class Rehearse extends SelectingCommand {

        @Override
        void run(Connection server, PrintWriter out) {
            dryRun(server, out);
        }
    }
}
