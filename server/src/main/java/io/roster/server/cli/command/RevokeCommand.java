// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.RevokeLoginsRequest;
import io.roster.proto.v1.RevokeLoginsResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code user revoke}. */
@Command(description = "Ends all logins and streams of a user, or of all users of an identity provider.")
final class RevokeCommand extends ServerCommand {

    @Parameters(
            paramLabel = "USER",
            arity = "0..1",
            description = "A local user, or PROVIDER#NAME as the audit log shows it.")
    private @Nullable String user;

    @Option(
            names = "--provider",
            paramLabel = "NAME",
            description = "An issuer or the LDAP directory, instead of a user.")
    private @Nullable String provider;

    @Override
    protected void run(Connection server, PrintWriter out) {
        RevokeLoginsRequest.Builder whose = RevokeLoginsRequest.newBuilder();
        if (user != null && provider == null) {
            whose.setUser(user);
        } else if (user == null && provider != null) {
            whose.setProvider(provider);
        } else {
            throw invocation.wrong("name either a user or --provider");
        }
        RevokeLoginsResponse response = server.operator().revokeLogins(whose.build());
        print(
                response,
                response.getAbsent()
                        ? "There is no user " + user
                                + " at present; check the spelling. Earlier logins of that name are revoked."
                        : "Revoked the existing logins. New logins still work: if a password has leaked and"
                                + " you have not changed it yet, change it and run this command again.",
                out);
        response.getWarningsList().forEach(each -> invocation.warn(each.getText()));
    }
}
