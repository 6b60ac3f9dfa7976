// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.UndrainRequest;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands {@code drain}, {@code undrain} and {@code rehearse stop}. */
final class DrainCommands {

    private DrainCommands() {}

    /** A command about the instances of a machine, a zone or an application. */
    private abstract static class Selecting extends ServerCommand {

        @Spec
        @Nullable
        CommandSpec spec;

        @Option(names = "--ip", paramLabel = "IP", description = "All instances with this address.")
        private String ip = "";

        @Option(names = "--zone", paramLabel = "ZONE", description = "All instances in this zone.")
        private String zone = "";

        @Option(names = "--app", paramLabel = "APP", description = "All instances of this application.")
        private String app = "";

        final boolean isSelecting() {
            return !(ip + zone + app).isEmpty();
        }

        final InstanceSelector selector() {
            if (Stream.of(ip, zone, app).filter(each -> !each.isEmpty()).count() != 1) {
                throw wrong("which instances? (expected: one of --ip, --zone and --app)");
            }
            InstanceSelector.Builder selector = InstanceSelector.newBuilder();
            return (!ip.isEmpty()
                            ? selector.setIp(ip)
                            : !zone.isEmpty() ? selector.setZone(zone) : selector.setApp(app))
                    .build();
        }

        final ParameterException wrong(String message) {
            return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
        }

        final void print(DrainEffect effect, String summary, PrintWriter out) {
            Table table = new Table("SERVICE", "INSTANCES", "HEALTHY", "AFTERWARDS", "CALLERS", "NOTE");
            effect.getServicesList()
                    .forEach(each -> table.row(
                            ServiceArgument.text(each.getService()),
                            each.getInstances(),
                            each.getHealthyBefore(),
                            each.getHealthyAfter(),
                            each.getCallersCount() == 0 ? "-" : String.join(",", each.getCallersList()),
                            note(each)));
            print(effect, table, out);
            if (!isJson() && effect.getTotal() > effect.getServicesCount()) {
                out.println("and " + (effect.getTotal() - effect.getServicesCount()) + " more services");
            }
            if (!isJson() && !summary.isEmpty()) {
                out.println(Table.printable(summary));
            }
        }

        private static String note(ServiceEffect effect) {
            if (effect.getBehind() > 0 || !effect.getProblem().isEmpty()) {
                return effect.getProblem().isEmpty()
                        ? effect.getBehind() + " subscribers lack the new list"
                        : effect.getProblem();
            }
            return switch (effect.getLoss()) {
                case LOSS_ALL -> "no healthy instance left";
                case LOSS_MORE_THAN_HALF -> "loses more than half";
                case LOSS_UNSPECIFIED, UNRECOGNIZED -> "";
            };
        }
    }

    /** A selector as the commands take it. */
    private static String text(InstanceSelector selector) {
        return "--" + selector.getByCase().name().toLowerCase(Locale.ROOT) + ' ' + selector.getIp() + selector.getZone()
                + selector.getApp();
    }

    @Command(
            description =
                    "Takes an instance, a machine, a zone or an application out of traffic, and waits until every subscriber has the new list.")
    static final class Drain extends Selecting {

        @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "The service of one instance.")
        private String service = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "IP:PORT", description = "The address of that instance.")
        private String address = "";

        @Mixin
        private final GroupOptions group = new GroupOptions();

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "The cluster of that instance. Default: DEFAULT.")
        private String cluster = "";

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
                throw wrong("which instances? (expected: SERVICE IP:PORT, or only one of --ip, --zone and --app)");
            }
            if (!(isSelecting() ? drainAll(server, out) : drainOne(server, out))) {
                throw new CommandException("not all subscribers know yet; repeat the command to wait again");
            }
        }

        private boolean drainAll(Connection server, PrintWriter out) {
            DrainEffect effect = server.drains()
                    .drain(DrainAllRequest.newBuilder()
                            .setSelector(selector())
                            .setForce(isForced)
                            .setTimeoutMs(timeoutS * 1_000L)
                            .build());
            print(
                    effect,
                    effect.getComplete()
                            ? "All subscribers have the new lists. To undo it: roster undrain " + text(selector())
                            : "",
                    out);
            return effect.getComplete();
        }

        private boolean drainOne(Connection server, PrintWriter out) {
            ServiceRef ref = group.service(service);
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
            description =
                    "Ends the drain of a machine, a zone or an application. Without an option, it lists these drains.")
    static final class Undrain extends Selecting {

        @Override
        void run(Connection server, PrintWriter out) {
            if (isSelecting()) {
                print(
                        server.drains()
                                .undrain(UndrainRequest.newBuilder()
                                        .setSelector(selector())
                                        .build()),
                        "",
                        out);
                return;
            }
            ListDrainsResponse all = server.drains().listDrains(ListDrainsRequest.getDefaultInstance());
            Table table = new Table("DRAIN", "INSTANCES");
            all.getDrainsList().forEach(each -> table.row(text(each.getSelector()), each.getInstances()));
            print(all, table, out);
        }
    }

    @Command(
            description =
                    "Shows what services would lose if a machine, a zone or an application stopped. Changes nothing. The exit code is 3 if one would lose more than half.")
    static final class Rehearse extends Selecting {

        @Override
        void run(Connection server, PrintWriter out) {
            DrainEffect effect = server.drains()
                    .rehearse(
                            RehearseRequest.newBuilder().setSelector(selector()).build());
            print(effect, "", out);
            if (effect.getServices(0).getLoss() != ServiceEffect.Loss.LOSS_UNSPECIFIED) {
                throw CommandException.found("some services would lose more than half of their healthy instances");
            }
        }
    }
}
