// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.time.Duration;

/** Makes two calls to the server in its argument, and prints the result of each. */
public final class MismatchedGrpcProgram {
    private MismatchedGrpcProgram() {}

    public static void main(String[] arguments) {
        try (RosterClient client = RosterClient.builder()
                .servers(arguments[0])
                .timeout(Duration.ofSeconds(30))
                .build()) {
            for (int call = 0; call < 2; call++) {
                try {
                    System.out.println("result: " + client.getServices(""));
                } catch (RosterException failure) {
                    System.out.println("result: " + failure.getMessage());
                }
            }
        }
    }
}
