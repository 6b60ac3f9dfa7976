// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.security.ldap.LdapSearch;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The password that the LDAP directory has last accepted for each name, as a salted digest in memory. While the directory
 * is unavailable, it keeps the heartbeats of running instances working. Thread: any.
 */
final class VerifiedPasswords {

    private static final int MAX_NAMES = 10_000;

    private final String salt = UUID.randomUUID().toString();
    private final Cache<String, Verified> byName =
            CacheBuilder.newBuilder().maximumSize(MAX_NAMES).build();

    /** @param mark that of the user's revocations before the check */
    private record Verified(String digest, LdapProvider.Match match, long mark) {}

    /**
     * Notes a response of the directory. Someone else's wrong password does not end the right one.
     *
     * @param users as of before the check
     * @param match null if the password was wrong
     */
    void onChecked(
            UserDirectory users, LdapProvider ldap, String name, String password, LdapProvider.@Nullable Match match) {
        String digest = digest(ldap, password);
        if (match == null) {
            byName.asMap()
                    .computeIfPresent(
                            LdapSearch.fold(name), (same, last) -> last.digest().equals(digest) ? null : last);
        } else {
            byName.put(LdapSearch.fold(name), new Verified(digest, match, users.mark(ldap.userName(match))));
        }
    }

    void forget(String name) {
        byName.invalidate(LdapSearch.fold(name));
    }

    boolean has(String name) {
        return byName.getIfPresent(LdapSearch.fold(name)) != null;
    }

    /** Empty for another password, and after a revocation. */
    Optional<LdapProvider.Match> find(UserDirectory users, LdapProvider ldap, String name, String password) {
        return Optional.ofNullable(byName.getIfPresent(LdapSearch.fold(name)))
                .filter(last -> last.digest().equals(digest(ldap, password)))
                .filter(last -> last.mark() == users.mark(ldap.userName(last.match())))
                .map(Verified::match);
    }

    private String digest(LdapProvider ldap, String password) {
        return ApiToken.sha256Of(salt + ldap.name() + '#' + password);
    }
}
