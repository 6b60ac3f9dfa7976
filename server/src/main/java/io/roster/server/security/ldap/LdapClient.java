// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.ldap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.naming.AuthenticationException;
import javax.naming.NamingException;
import javax.naming.NamingSecurityException;
import javax.naming.OperationNotSupportedException;
import javax.naming.SizeLimitExceededException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InvalidAttributeValueException;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a user's entry as the service account, and binds as that entry. Thread: any that may block. */
public final class LdapClient {

    private static final Logger log = LoggerFactory.getLogger(LdapClient.class);

    private final List<String> urls;
    private final int timeoutMs;
    private final LdapSearch search;

    /** The index of the server that responded last, so that only one login waits for a server that is down. */
    private volatile int preferred;

    /** The service account, and the CAs that it trusts. */
    public record Access(String dn, String password, SSLSocketFactory tls) {
        @Override
        public String toString() {
            return dn;
        }
    }

    /**
     * A user whose password is correct.
     *
     * @param name as the directory spells it; the same for all names of one entry
     */
    public record Member(String name, Set<LdapName> groups) {}

    /** The password is correct, but the user's groups exceed a limit of the directory or of the search. */
    public static final class TooManyGroupsException extends IOException {

        private static final long serialVersionUID = 1;

        private final String user;

        TooManyGroupsException(String user) {
            super(user + " has too many groups");
            this.user = user;
        }

        public String user() {
            return user;
        }
    }

    /** A client for replicas of one directory. It keeps no connections. */
    public LdapClient(List<String> urls, int timeoutMs, LdapSearch search) {
        this.urls = List.copyOf(urls);
        this.timeoutMs = timeoutMs;
        this.search = search;
    }

    /**
     * Checks a password.
     *
     * @return null if the password is wrong, or if not exactly one entry has the name
     * @throws IOException if no server could check it
     */
    public @Nullable Member authenticate(Access access, String name, String password) throws IOException {
        // A bind without a password succeeds as anonymous (RFC 4513, 5.1.2), and some servers end a string at NUL.
        if (name.isBlank() || password.isEmpty() || password.indexOf('\0') >= 0) {
            return null;
        }
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < urls.size(); i++) {
            int index = (first + i) % urls.size();
            try {
                Member member = authenticateAt(urls.get(index), access, name, password);
                preferred = index;
                failures.forEach(failure -> log.warn("switched to {} from {}", urls.get(index), failure));
                return member;
            } catch (AuthenticationException rejected) {
                failures.add(urls.get(index) + ": bindDn or its password was rejected: " + rejected.getMessage());
            } catch (NamingException failure) {
                failures.add(urls.get(index) + ": " + failure);
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    private @Nullable Member authenticateAt(String url, Access access, String name, String password)
            throws NamingException, TooManyGroupsException {
        DirContext directory = LdapSockets.bind(url, access.tls(), timeoutMs, access.dn(), access.password());
        try {
            List<SearchResult> users = search.users(directory, name);
            if (users.isEmpty()) {
                return null;
            }
            SearchResult user = users.get(0);
            String spelling = search.spelling(user, name);
            if (users.size() > 1 || spelling == null) {
                log.warn(
                        "LDAP login rejected: found {} (expected: one entry, with the name in a readable {})",
                        users.stream().map(SearchResult::getNameInNamespace).toList(),
                        search.userAttribute());
                return null;
            }
            if (!canBind(url, access, user.getNameInNamespace(), password)) {
                return null;
            }
            String mainName = search.mainName(user);
            try {
                return new Member(mainName, search.groups(directory, user, spelling));
            } catch (SizeLimitExceededException tooMany) {
                throw new TooManyGroupsException(mainName);
            }
        } finally {
            directory.close();
        }
    }

    private boolean canBind(String url, Access access, String dn, String password) throws NamingException {
        try {
            LdapSockets.bind(url, access.tls(), timeoutMs, dn, password).close();
            return true;
        } catch (NamingSecurityException | OperationNotSupportedException | InvalidAttributeValueException rejected) {
            // The last two are the result codes 53 and 19, which some servers use for disabled and locked accounts.
            return false;
        }
    }
}
