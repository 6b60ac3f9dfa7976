// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.RosterException;
import java.io.IOException;
import java.nio.file.Path;

/** An application with default settings. Arguments: a server, and the CA file if it has TLS. */
final class StartingProgram {

    private StartingProgram() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println("starting");
        // The test takes the processor away first.
        int unused = System.in.read();
        RosterClientBuilder builder = RosterClient.builder().servers(arguments[0]);
        if (arguments.length > 1) {
            builder.tls(Path.of(arguments[1]));
        }
        long startNs = System.nanoTime();
        try (RosterClient client = builder.build()) {
            System.out.println("read "
                    + client.configs().get("a.yaml").map(Config::content).orElseThrow());
            client.registerInstance("orders", "127.0.0.7", 1);
            System.out.println("chose "
                    + client.selectOneHealthyInstance("orders").orElseThrow().address());
        } catch (RosterException failure) {
            System.out.println(failure.code() + " after seconds: " + (System.nanoTime() - startNs) / 1_000_000_000);
            System.out.println(failure.getMessage());
        }
    }
}
