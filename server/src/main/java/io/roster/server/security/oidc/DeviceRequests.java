// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.oauth2.sdk.GrantType;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The forms of a device login (RFC 8628). A PKCE verifier travels with the device code that the command keeps, so any
 * member can poll. Stateless; thread: any.
 */
final class DeviceRequests {

    private static final Pattern WITH_VERIFIER = Pattern.compile("pkce:([\\w-]{43}):(.+)");

    private DeviceRequests() {}

    /**
     * One way to start a login.
     *
     * @param codePrefix goes before the provider's device code
     */
    record Start(Map<String, String> form, String codePrefix) {}

    /**
     * The forms to try in turn, while the provider responds with {@code invalid_request}. No form suits all providers, and
     * discovery does not tell them apart:
     *
     * <ol>
     *   <li>Google and Dex need {@code client_id} in the body.
     *   <li>Keycloak can require PKCE. It is not the first choice, because the RFC, Google, Entra ID and Okta have none in
     *       this flow.
     *   <li>Okta rejects {@code client_id} beside credentials in the header.
     * </ol>
     */
    static List<Start> starts(ProviderClient client, Endpoints endpoints, String scope) {
        CodeVerifier verifier = new CodeVerifier();
        String challenge =
                CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
        Start named = new Start(Map.of("client_id", client.id(), "scope", scope), "");
        Start withPkce = new Start(
                Map.of(
                        "client_id",
                        client.id(),
                        "scope",
                        scope,
                        "code_challenge",
                        challenge,
                        "code_challenge_method",
                        "S256"),
                "pkce:" + verifier.getValue() + ':');
        return client.usesHeader(endpoints)
                ? List.of(named, withPkce, new Start(Map.of("scope", scope), ""))
                : List.of(named, withPkce);
    }

    /** The form that asks for the tokens. */
    static Map<String, String> poll(String deviceCode) {
        String grant = GrantType.DEVICE_CODE.getValue();
        Matcher parts = WITH_VERIFIER.matcher(deviceCode);
        return parts.matches()
                ? Map.of("grant_type", grant, "code_verifier", parts.group(1), "device_code", parts.group(2))
                : Map.of("grant_type", grant, "device_code", deviceCode);
    }
}
