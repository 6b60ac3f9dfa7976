// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static com.google.common.base.Strings.nullToEmpty;

import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.tls.PemFile;
import io.roster.server.text.Text;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Reads what issuers and the LDAP directory have in common in the users file. Thread: the one that reads the file. */
record ProviderReader(UsersFile file, UserDirectory directory) {

    /** Hex digits. A token has room for about 150 ids. */
    private static final int ID_LENGTH = 12;

    /** A rule as the file has it. */
    interface RuleEntry {
        @Nullable
        String claim();

        @Nullable
        String value();

        @Nullable
        List<UsersFile.@Nullable GrantEntry> grants();

        @Nullable
        List<@Nullable String> roles();
    }

    /**
     * Checks a provider and adds it to the directory.
     *
     * @param origin identifies the provider's set of users; a change ends their logins
     */
    IdentityProvider add(@Nullable String name, String origin, List<? extends RuleEntry> entries)
            throws UnusableFileException {
        if (name == null || !Principal.isName(name)) {
            throw file.unusable(
                    "has a provider without a valid name: \"" + Text.shown(nullToEmpty(name)) + '"', Principal.NAMES);
        }
        List<IdentityProvider.Rule> rules = new ArrayList<>();
        for (RuleEntry entry : entries) {
            rules.add(rule(name, origin, entry));
        }
        IdentityProvider provider = new IdentityProvider(name, List.copyOf(rules));
        if (!directory.addProvider(provider)) {
            throw file.unusable("has the provider " + name + " twice", "a unique name for each provider");
        }
        return provider;
    }

    private IdentityProvider.Rule rule(String name, String origin, RuleEntry entry) throws UnusableFileException {
        String claim = nullToEmpty(entry.claim()).strip();
        String value = nullToEmpty(entry.value()).strip();
        if (claim.isEmpty() || value.isEmpty()) {
            throw file.unusable("has a rule without a condition for " + name, "claim and value, or group for LDAP");
        }
        List<Grant> grants = new ArrayList<>();
        for (UsersFile.GrantEntry grant : file.present(entry.grants())) {
            grants.add(file.grant(name, grant));
        }
        List<String> roles = file.present(entry.roles());
        if (grants.isEmpty() && roles.isEmpty()) {
            throw file.unusable("has a rule without grants or roles for " + name, "grants or roles");
        }
        if (!roles.stream().allMatch(Principal::isName)) {
            throw file.unusable("has a rule with an invalid role name for " + name, Principal.NAMES);
        }
        String id =
                ApiToken.sha256Of(String.join("\0", name, origin, claim, value)).substring(0, ID_LENGTH);
        return new IdentityProvider.Rule(id, claim, value, List.copyOf(grants), List.copyOf(roles));
    }

    /** Resolves a path against the directory of the users file. */
    Path path(String name) throws UnusableFileException {
        try {
            return file.path().resolveSibling(name);
        } catch (InvalidPathException invalid) {
            throw file.unusable("has the invalid path " + Text.shown(name), "the name of a file");
        }
    }

    /** Makes TLS sockets that trust only the CAs in a PEM file. */
    SSLSocketFactory sockets(String caFile) throws UnusableFileException {
        TrustManagerFactory trust = new PemFile("caFile", path(caFile)).trust();
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return tls.getSocketFactory();
        } catch (GeneralSecurityException noTls) {
            throw new IllegalStateException("this JDK has no TLS", noTls);
        }
    }
}
