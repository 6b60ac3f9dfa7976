// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceState;
import io.roster.proto.v1.View;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code explain}. */
@Command(
        description =
                "Shows the state of an instance with its cause, and whether consumers receive it. For a call that failed earlier, use why. Needs the role operate.")
final class ExplainCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Option(names = "--healthy-only", description = "Explain it for consumers that ask for healthy instances only.")
    private boolean isHealthyOnly;

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "Explain it for consumers that ask for instances with this metadata. May be repeated.")
    private Map<String, String> metadata = new HashMap<>();

    @Option(names = "--prefer", description = "With --metadata: these consumers only prefer such instances.")
    private boolean isPreferred;

    @Option(
            names = "--for",
            paramLabel = "CONSUMER",
            description = "Explain it for one consumer, given by its IP address or its zone.")
    private String caller = "";

    @Override
    protected void run(Connection server, PrintWriter out) {
        InstanceKey key = InstanceArgument.find(server, instance.service(), instance.key());
        ExplainResponse answer = server.operator()
                .explain(ExplainRequest.newBuilder()
                        .setService(instance.service())
                        .setInstance(key)
                        .setCaller(InstanceArgument.host(caller))
                        .setView(View.newBuilder()
                                .setHealthyOnly(isHealthyOnly)
                                .putAllMetadata(metadata)
                                .setPreferMetadata(isPreferred))
                        .build());
        if (isJson()) {
            out.println(json(answer, true));
        } else {
            print(answer, out);
        }
        if (answer.getStates(0).getKind() == InstanceState.Kind.KIND_NOT_REGISTERED) {
            throw CommandException.notFound("Instance " + instance.text(key) + " was not found.");
        }
    }

    private static void print(ExplainResponse explanation, PrintWriter out) {
        StateText text = StateText.forReader();
        explanation.getStatesList().forEach(state -> out.println(Table.printable(text.of(state))));
        out.println(Table.printable(explanation.getTraffic()));
        out.println();
        boolean hasObstacle = explanation.getFactsList().stream().anyMatch(ExplainResponse.Fact::getReason);
        out.println(hasObstacle ? "Details (! marks what keeps traffic away):" : "Details:");
        for (ExplainResponse.Fact fact : explanation.getFactsList()) {
            out.println((fact.getReason() ? "  ! " : "  - ") + Table.printable(text.withLocalTimes(fact.getText())));
        }
    }
}
