// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code drain}. */
@Command(description = "Takes an instance out of traffic, and waits until every subscriber has the new list.")
final class DrainCommand extends ServerCommand {

    @Mixin
    private final InstanceArgument instance = new InstanceArgument();

    @Option(names = "--keep-listed", description = "Set the weight to 0 instead of disabling the instance.")
    private boolean isKeptListed;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How long to wait, 1 to 30. Default: 10.")
    private int timeoutS;

    @Override
    void run(Connection server, PrintWriter out) {
        DrainResponse drained = server.operator()
                .drain(DrainRequest.newBuilder()
                        .setService(instance.service())
                        .setInstance(instance.key())
                        .setKeepListed(isKeptListed)
                        .setTimeoutMs(timeoutS * 1_000L)
                        .build());
        boolean isComplete = drained.getPropagation().getComplete();
        if (isJson()) {
            out.println(json(drained, true));
        } else if (isComplete) {
            out.println("All subscribers have the new list. Let running requests finish, then stop the program.");
            out.println("To bring it back: roster override " + instance.text() + " --remove");
        } else {
            PropagationText.print(drained.getPropagation(), out);
        }
        if (!isComplete) {
            throw new CommandException("not all subscribers know yet; repeat the command to wait again");
        }
    }
}
