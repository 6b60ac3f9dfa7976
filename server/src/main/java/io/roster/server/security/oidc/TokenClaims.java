// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.google.common.base.Splitter;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The verified claims about a user or an application. Immutable. */
public record TokenClaims(Map<String, Object> all) {

    /** The claim {@code sub}; empty if it is missing. */
    public String subject() {
        return all.get("sub") instanceof String subject ? subject : "";
    }

    /** A name for the readers of the audit log. Users may be able to choose it. */
    public String displayName() {
        return String.valueOf(all.getOrDefault("email", all.getOrDefault("preferred_username", subject())));
    }

    /** Whether a claim has a value. A star at the end of the value stands for any rest. */
    public boolean has(String claim, String value) {
        return value.endsWith("*")
                ? values(claim).stream().anyMatch(each -> each.startsWith(value.substring(0, value.length() - 1)))
                : values(claim).contains(value);
    }

    /** Whether the token only refers to another source for a claim (OpenID Connect Core 1.0, section 5.6.2). */
    public boolean isElsewhere(String claim) {
        return all.get("_claim_names") instanceof Map<?, ?> names
                && names.containsKey(path(claim).get(0));
    }

    /**
     * The values of a claim. An e-mail address counts only if the provider has verified it.
     *
     * @param claim a name, or a path such as {@code /realm_access/roles}
     */
    public List<String> values(String claim) {
        List<String> path = path(claim);
        if (path.equals(List.of("email")) && !has("email_verified", "true")) {
            return List.of();
        }
        Object found = all;
        for (String name : path) {
            found = found instanceof Map<?, ?> parent ? parent.get(name) : null;
        }
        List<?> values = found instanceof List<?> list ? list : Collections.singletonList(found);
        return values.stream()
                .filter(each -> each instanceof String || each instanceof Number || each instanceof Boolean)
                .map(String::valueOf)
                .toList();
    }

    private static List<String> path(String claim) {
        return claim.startsWith("/") ? Splitter.on('/').splitToList(claim.substring(1)) : List.of(claim);
    }
}
