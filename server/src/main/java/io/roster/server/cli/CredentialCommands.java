// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.cli.command.common.Terminal;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.Passwords;
import io.roster.server.settings.ConfigException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that generate password hashes, tokens and keys for the server's files. */
final class CredentialCommands {

    static final String NEW_KEY = "secret new-key";

    private static final String HASH_PASSWORD = "hash-password";
    private static final String NEW_TOKEN = "new-token";

    private CredentialCommands() {}

    static List<CommandSpec> specs() {
        return List.of(
                CommandLineConfig.command(
                        HASH_PASSWORD,
                        "Reads a password from the terminal or standard input, and prints its hash for the users file."),
                CommandLineConfig.command(
                        NEW_TOKEN, "Prints a new API token and its SHA-256 digest for the users file."),
                CommandLineConfig.command(
                        NEW_KEY,
                        "Prints a new encryption key for the file that the server option --secret-keys names."));
    }

    /**
     * Runs a command.
     *
     * @throws ConfigException if the password cannot be read or is invalid
     */
    static void run(String name) {
        if (name.equals(HASH_PASSWORD)) {
            try {
                System.out.println(Passwords.hash(Terminal.password("Password")));
            } catch (IOException | IllegalArgumentException unusable) {
                throw new ConfigException(String.valueOf(unusable.getMessage()));
            }
        } else if (name.equals(NEW_KEY)) {
            System.out.println(SecretKeys.newKey());
        } else {
            ApiToken token = ApiToken.random();
            System.out.println("token:  " + token.secret());
            System.out.println("sha256: " + token.sha256());
        }
    }
}
