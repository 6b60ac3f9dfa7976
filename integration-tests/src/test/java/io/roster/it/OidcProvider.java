// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.nio.file.Path;
import java.util.List;

/**
 * The npm package {@code oidc-provider} on loopback. Its user {@code operator} is in the group {@code operators},
 * {@code developer} and {@code admin} are in {@code developers}, and all others in {@code guests}. Used by one thread.
 */
public final class OidcProvider implements AutoCloseable {

    /** The provider's name in the users file. */
    public static final String NAME = "company";

    private final ExternalProgram program;
    private final List<String> consoles;

    /**
     * @param consoles the redirect URIs, each ending in {@code /ui/}
     */
    public OidcProvider(String... consoles) {
        this.consoles = List.of(consoles);
        this.program = ExternalProgram.node(Path.of("src/test/js/oidc-provider.mjs"), consoles);
    }

    /** Its URL. Waits until it has started. */
    public String issuer() {
        return program.ask("issuer", "done ");
    }

    /** An element of {@code issuers}. Operators may do everything; developers and {@code orders} write in {@code test}. */
    public String usersFileEntry() {
        return """
                {"name": "%s", "issuer": "%s", "audience": "roster-api",
                 "clientId": "roster", "clientSecret": "secret of the client: 100%% + more",
                 "scopes": ["email", "groups"], "redirectUris": ["%s"],
                 "rules": [
                   {"claim": "groups", "value": "operators", "roles": ["ROLE_ADMIN"]},
                   {"claim": "groups", "value": "developers", "grants": [{"role": "write", "namespace": "test"}]},
                   {"claim": "client_id", "value": "orders", "grants": [{"role": "write", "namespace": "test"}]}]}
                """.formatted(NAME, issuer(), String.join("\", \"", consoles));
    }

    /** A JWT of the application {@code orders}, from the client credentials flow. */
    public String applicationToken() {
        return program.ask("token", "done ");
    }

    /** Replaces the signing key. */
    public void rotateKey() {
        program.ask("rotate", "done ");
    }

    /**
     * Misbehaves from now on.
     *
     * @param fault {@code none}, {@code down}, or the part of ID tokens that is wrong, such as {@code aud}
     */
    public void fault(String fault) {
        program.ask("fault " + fault, "done ");
    }

    @Override
    public void close() {
        program.close();
    }
}
