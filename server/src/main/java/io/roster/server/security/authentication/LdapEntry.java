// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static com.google.common.base.Strings.nullToEmpty;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.CharMatcher;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.ldap.LdapClient;
import io.roster.server.security.ldap.LdapSearch;
import io.roster.server.text.Text;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** The section {@code ldap} of the users file, as docs/ldap.md describes it. Thread: any that may block. */
record LdapEntry(
        @Nullable String name,
        @Nullable List<@Nullable String> urls,
        @Nullable String caFile,
        @Nullable String bindDn,
        @Nullable String bindPassword,
        @Nullable String bindPasswordFile,
        @Nullable String userBase,
        @Nullable String userAttribute,
        @Nullable String userFilter,
        @Nullable String groupBase,
        @Nullable String groupFilter,
        @Nullable Integer timeoutMs,
        @Nullable List<@Nullable GroupRule> rules) {

    private static final int DEFAULT_TIMEOUT_MS = 5_000;
    private static final int MIN_TIMEOUT_MS = 100;
    private static final int MAX_TIMEOUT_MS = 60_000;
    private static final int MAX_PASSWORD_BYTES = 4_096;
    private static final String MEMBERS = "(|(member={dn})(uniqueMember={dn})(memberUid={user}))";
    private static final String URL = "ldaps://HOST or ldaps://HOST:PORT";

    record GroupRule(
            @Nullable String group,
            @Nullable List<UsersFile.@Nullable GrantEntry> grants,
            @Nullable List<@Nullable String> roles)
            implements ProviderReader.RuleEntry {

        @Override
        public String claim() {
            return "group";
        }

        @Override
        public @Nullable String value() {
            return group;
        }
    }

    /** Checks the section and its files, and adds its rules. Does not connect. */
    LdapProvider read(ProviderReader reader) throws UnusableFileException {
        UsersFile file = reader.file();
        List<String> servers = new ArrayList<>();
        for (String url : file.present(urls)) {
            servers.add(url(file, url.strip()));
        }
        if (servers.isEmpty()) {
            throw invalid(file, "urls", null, "a list of " + URL);
        }
        int timeout = requireNonNullElse(timeoutMs, DEFAULT_TIMEOUT_MS);
        if (timeout < MIN_TIMEOUT_MS || timeout > MAX_TIMEOUT_MS) {
            throw invalid(file, "timeoutMs", Integer.toString(timeout), MIN_TIMEOUT_MS + " to " + MAX_TIMEOUT_MS);
        }
        LdapSearch search = search(file);
        IdentityProvider provider = reader.add(name, search.userBase().toString(), file.present(rules));
        Map<String, LdapName> groups = new HashMap<>();
        for (IdentityProvider.Rule rule : provider.rules()) {
            groups.put(rule.id(), dn(file, "rules.group", rule.value()));
        }
        LdapClient.Access unused = access(reader);
        return new LdapProvider(
                provider, groups, new LdapClient(servers, timeout, search), () -> access(reader), timeout);
    }

    private LdapSearch search(UsersFile file) throws UnusableFileException {
        String attribute = requireNonNullElse(userAttribute, "uid").strip();
        if (!attribute.matches("[A-Za-z][A-Za-z0-9-]*")) {
            throw invalid(file, "userAttribute", attribute, "an attribute such as uid or sAMAccountName");
        }
        String users = nullToEmpty(userFilter).strip();
        if (!users.isEmpty() && !isFilter(users)) {
            throw invalid(file, "userFilter", users, "a filter without placeholders, such as (objectClass=person)");
        }
        String groups = requireNonNullElse(groupFilter, MEMBERS).strip();
        String filled = groups.replace("{dn}", "x").replace("{user}", "x");
        // Without a placeholder, each user would have all groups.
        if (filled.equals(groups) || !isFilter(filled)) {
            throw invalid(file, "groupFilter", groups, "a filter with {dn} or {user}, such as (member={dn})");
        }
        LdapName groupRoot = groupBase == null && groupFilter == null ? null : dn(file, "groupBase", groupBase);
        return new LdapSearch(dn(file, "userBase", userBase), attribute, users, groupRoot, groups);
    }

    private LdapClient.Access access(ProviderReader reader) throws UnusableFileException {
        String account = nullToEmpty(bindDn).strip();
        if (account.isEmpty()) {
            throw invalid(reader.file(), "bindDn", null, "the DN of an account that may search");
        }
        if (bindPassword != null && bindPasswordFile != null) {
            throw reader.file().unusable("has ldap.bindPassword and ldap.bindPasswordFile", "one of them");
        }
        String password = nullToEmpty(bindPassword);
        if (bindPasswordFile != null) {
            String line = SettingFiles.text(
                    "bindPasswordFile", reader.path(bindPasswordFile), MAX_PASSWORD_BYTES, "a password");
            password = CharMatcher.anyOf("\r\n").trimFrom(line);
        }
        if (password.isEmpty()) {
            throw reader.file().unusable("has no password for ldap.bindDn", "bindPassword, or one in bindPasswordFile");
        }
        SSLSocketFactory tls =
                caFile == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : reader.sockets(caFile);
        return new LdapClient.Access(account, password, tls);
    }

    /** Whether a string is one condition in parentheses. JNDI checks the rest when it searches. */
    private static boolean isFilter(String filter) {
        int depth = 0;
        for (int i = 0; i < filter.length(); i++) {
            depth += filter.charAt(i) == '(' ? 1 : filter.charAt(i) == ')' ? -1 : 0;
            if (depth <= 0) {
                return i == filter.length() - 1 && filter.contains("=") && !filter.contains("{");
            }
        }
        return false;
    }

    private static String url(UsersFile file, String url) throws UnusableFileException {
        try {
            if (url.matches("(?i)ldaps://[^/?#@]+/?")
                    && new URI(url).parseServerAuthority().getPort() <= 0xffff) {
                return url;
            }
        } catch (URISyntaxException malformed) {
            throw invalid(file, "urls", url, URL);
        }
        // The part before an @ may be a password.
        throw invalid(file, "urls", url.replaceFirst("^.*@", "...@"), URL);
    }

    private static LdapName dn(UsersFile file, String key, @Nullable String dn) throws UnusableFileException {
        String expected = "a full DN, such as ou=staff,dc=example,dc=com";
        if (dn == null || dn.isBlank()) {
            throw invalid(file, key, null, expected);
        }
        try {
            return new LdapName(dn.strip());
        } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw invalid(file, key, dn, expected);
        }
    }

    private static UnusableFileException invalid(UsersFile file, String key, @Nullable String value, String expected) {
        return file.unusable(
                value == null ? "has no ldap." + key : "has ldap." + key + ": " + Text.shown(value), expected);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "ldap " + name;
    }
}
