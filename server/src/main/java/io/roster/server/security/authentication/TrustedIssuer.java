// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.oidc.Issuer;
import io.roster.server.security.oidc.TokenClaims;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.Text;
import java.util.List;
import java.util.stream.Collectors;

/** An issuer of the users file, with its rules. Immutable. */
record TrustedIssuer(Issuer settings, IdentityProvider provider) {

    /** Whether applications may send the tokens of this issuer, if they have the right audience. */
    boolean acceptsTokensOf(String issuer) {
        return !settings.audience().isEmpty() && settings.id().equals(issuer);
    }

    boolean hasSameTokens(TrustedIssuer other) {
        return acceptsTokensOf(other.settings.id()) && settings.audience().equals(other.settings.audience());
    }

    /** The claims that the rules name. */
    List<String> claimNames() {
        return provider.rules().stream()
                .map(IdentityProvider.Rule::claim)
                .distinct()
                .toList();
    }

    /** See {@link IdentityProvider#principal}. */
    Principal principal(TokenClaims claims) {
        String found = claimNames().stream()
                .map(name -> "the claim " + name + " is " + shown(name, claims))
                .collect(Collectors.joining(", "));
        return provider.principal(claims.subject(), rule -> claims.has(rule.claim(), rule.value()), found);
    }

    private static String shown(String claim, TokenClaims claims) {
        List<String> values = claims.values(claim);
        if (values.isEmpty() && claims.isElsewhere(claim)) {
            return "replaced by _claim_names, which Roster does not follow. Entra ID does that above 200 groups (group"
                    + " overage): use app roles, or send only the groups that are assigned to the application";
        }
        if (values.isEmpty()) {
            return claim.equals("email") ? "missing or not verified" : "missing";
        }
        return Text.shown(values.toString());
    }
}
