// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.View;
import io.roster.server.cli.client.common.CommandException;
import io.roster.server.cli.client.common.Connection;
import io.roster.server.cli.client.common.ServerCommand;
import io.roster.server.cli.client.common.Table;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code explain}. */
@Command(description = "Explains why an instance does or does not get traffic.")
final class ExplainCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Option(names = "--healthy-only", description = "Explain it for consumers that ask for healthy instances only.")
    private boolean isHealthyOnly;

    @Option(
            names = "--for",
            paramLabel = "CALLER",
            description = "Explain it for the consumers with this IP address, or in this zone.")
    private String caller = "";

    @Override
    protected void run(Connection server, PrintWriter out) {
        InstanceKey key = InstanceArgument.find(server, instance.service(), instance.key());
        ExplainResponse answer = server.operator()
                .explain(ExplainRequest.newBuilder()
                        .setService(instance.service())
                        .setInstance(key)
                        .setCaller(InstanceArgument.host(caller))
                        .setView(View.newBuilder().setHealthyOnly(isHealthyOnly))
                        .build());
        if (isJson()) {
            out.println(json(answer, true));
        } else {
            out.println(answer.getListed() ? "Consumers get it:" : "Consumers do not get it:");
            answer.getFactsList()
                    .forEach(fact ->
                            out.println((fact.getReason() ? "  ! " : "  - ") + Table.printable(fact.getText())));
        }
        if (answer.getFactsList().stream()
                .anyMatch(fact -> fact.getReason() && fact.getTopic().equals("REGISTRATION"))) {
            throw CommandException.notFound("Instance " + instance.text(key) + " was not found.");
        }
    }
}
