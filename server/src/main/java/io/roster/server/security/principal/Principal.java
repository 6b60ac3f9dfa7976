// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.principal;

import io.roster.server.core.model.ServiceName;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An authenticated user, program or certificate, with its grants. Immutable.
 *
 * @param name unique among users, tokens and certificates; {@code PROVIDER#SUBJECT} for the user of an identity
 *     provider, which no local name can be
 * @param rules the ids of the provider's rules that matched; empty for a local principal
 * @param credential what it was authenticated with
 */
public record Principal(String name, List<Grant> grants, List<String> rules, Credential credential) {

    /** The principal of every caller when authentication is off; may do everything. */
    public static final Principal UNRESTRICTED =
            new Principal("anybody", List.of(new Grant(Role.OPERATE, Grant.EVERY, "")));

    /**
     * The principal of callers without credentials when authentication is on; may do nothing. On a client route, such a
     * caller can have this name with the anonymous grants instead.
     */
    public static final Principal ANONYMOUS = new Principal("nobody", List.of());

    /** What people read instead of the stored names of {@link #UNRESTRICTED} and {@link #ANONYMOUS}. */
    public static final String ANONYMOUS_LABEL = "anonymous";

    /** What {@link #isName} accepts, for errors. */
    public static final String NAMES = ErrorText.ACCOUNT_CHARACTERS.english();

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}._@:/+-]{1,128}");

    public Principal {
        grants = List.copyOf(grants);
        rules = List.copyOf(rules);
    }

    /** A local principal. */
    public Principal(String name, List<Grant> grants) {
        this(name, grants, List.of());
    }

    /** A principal that is not authenticated yet. */
    public Principal(String name, List<Grant> grants, List<String> rules) {
        this(name, grants, rules, Credential.NONE);
    }

    public Principal provenBy(Credential proof) {
        return new Principal(name, grants, rules, proof);
    }

    /** A stored name as tables and messages show it. JSON and files keep the stored name. */
    public static String displayName(String name) {
        return name.equals(UNRESTRICTED.name()) || name.equals(ANONYMOUS.name()) ? ANONYMOUS_LABEL : name;
    }

    /** The provider in a name; empty for a local one. */
    public static String providerOf(String name) {
        return name.substring(0, Math.max(0, name.indexOf('#')));
    }

    /** Whether it has no credentials although authentication is on. It may have the anonymous grants. */
    public boolean isAnonymous() {
        return name.equals(ANONYMOUS.name());
    }

    /** Whether an identity provider has authenticated it. */
    public boolean isForeign() {
        return !rules.isEmpty();
    }

    /** Whether a user, token, certificate or role can have this name. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches() && !text.equals(ANONYMOUS.name()) && !text.equals(UNRESTRICTED.name());
    }

    public boolean may(Role role, ServiceName service) {
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).covers(role, service)) {
                return true;
            }
        }
        return false;
    }

    public boolean mayConfig(Role role, String namespace, String name) {
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).coversConfig(role, namespace, name)) {
                return true;
            }
        }
        return false;
    }

    public boolean mayEverywhere(Role role) {
        return grants.stream().anyMatch(grant -> grant.coversAll(role));
    }

    public boolean maySee(String namespace) {
        return grants.stream()
                .anyMatch(grant -> grant.namespace().equals(Grant.EVERY)
                        || grant.namespace().equals(namespace));
    }

    public boolean maySomewhere(Role role) {
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).role().includes(role)) {
                return true;
            }
        }
        return false;
    }
}
