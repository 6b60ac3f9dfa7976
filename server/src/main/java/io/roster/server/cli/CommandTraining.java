// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the usual commands against a server in another process, so that the JVM can record their classes in a small archive. Loading it takes less time than loading that of the server; see {@link CdsTraining}. */
final class CommandTraining {

    private CommandTraining() {}

    /** The argument is the address of the server. */
    public static void main(String[] args) throws IOException {
        Path content = Files.writeString(Files.createTempFile("roster", ".yaml"), "a: 1");
        Commands commands = new Commands(OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        for (String line : List.of(
                "register a 127.0.0.1:1",
                "config put a FILE",
                "config get a",
                "config list",
                "config history a",
                "config diff a",
                "config listeners a",
                "config get b",
                "config delete a",
                "status",
                "services",
                "instances a --json",
                "instances b",
                "search a",
                "subscribers a",
                "changes a",
                "explain a 127.0.0.1:1",
                "drain a 127.0.0.1:1",
                "override a 127.0.0.1:1 --remove",
                "clients",
                "members",
                "held",
                "namespace list",
                "user list",
                "call GetServer",
                "deregister a 127.0.0.1:1",
                "status --help")) {
            List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
            arguments.replaceAll(word -> word.equals("FILE") ? content.toString() : word);
            arguments.add("--server=" + args[0]);
            var unused = commands.run(arguments);
        }
        Files.delete(content);
        var unused = commands.run(List.of("__complete", "instances", "--server=" + args[0], ""));
    }
}
