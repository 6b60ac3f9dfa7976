// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.LogText;
import io.roster.server.security.ldap.LdapClient;
import io.roster.server.security.principal.Principal;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The LDAP directory of one version of the users file. Maps its users to principals. Thread: any. */
public final class LdapProvider {

    private static final Logger log = LoggerFactory.getLogger(LdapProvider.class);

    private static final int SHOWN_GROUPS = 5;
    private static final int MAX_SHOWN_LENGTH = 1_000;

    private final IdentityProvider provider;
    private final Map<String, LdapName> groupByRule;
    private final LdapClient client;
    private final AccessReader access;
    private final long timeoutMs;
    private final String version = UUID.randomUUID().toString();

    /** The last failure that was logged; empty once a login has succeeded. */
    private final AtomicReference<String> failure = new AtomicReference<>("");

    /** Reads the password and the CAs for each check, so that their files can be replaced. */
    interface AccessReader {
        LdapClient.Access read() throws IOException;
    }

    /**
     * A user whose password is correct. It is cached, so it does not hold all groups.
     *
     * @param rules the ids of the rules that match
     * @param groups some of the groups, for the error if no rule matches
     */
    record Match(String name, Set<String> rules, String groups) {}

    LdapProvider(
            IdentityProvider provider,
            Map<String, LdapName> groupByRule,
            LdapClient client,
            AccessReader access,
            long timeoutMs) {
        this.provider = provider;
        this.groupByRule = Map.copyOf(groupByRule);
        this.client = client;
        this.access = access;
        this.timeoutMs = timeoutMs;
    }

    public String name() {
        return provider.name();
    }

    /** Whether the directory has failed since the last successful login. */
    boolean isFailing() {
        return !"".equals(failure.get());
    }

    /** Changes each time the users file is read. */
    String version() {
        return version;
    }

    /**
     * Asks the directory, and blocks meanwhile.
     *
     * @param waitedMs the time in the queue. A late check is dropped, so that a hanging directory leaves no backlog.
     * @return null for an unknown user or a wrong password
     * @throws RegistryException UNAVAILABLE if the password could not be checked, or PERMISSION_DENIED
     */
    @Nullable
    Match check(String name, String password, long waitedMs) {
        if (waitedMs > timeoutMs) {
            throw unavailable("is too slow; try again");
        }
        LdapClient.Member member;
        try {
            member = client.authenticate(access.read(), name, password);
        } catch (LdapClient.TooManyGroupsException tooMany) {
            throw RegistryException.denied(
                    provider.name() + '#' + tooMany.user(),
                    "the LDAP directory " + provider.name() + " has more groups for this user than a search may return."
                            + " Ask an operator to narrow groupBase or groupFilter, or to raise the directory's size limit");
        } catch (IOException outage) {
            String reason = LogText.of(String.valueOf(outage.getMessage()), MAX_SHOWN_LENGTH);
            if (!failure.getAndSet(reason).equals(reason)) {
                log.error("the LDAP directory {} is unavailable: {}", provider.name(), reason);
            }
            // The client is not authenticated, so it learns no host names or DNs.
            throw unavailable("is unavailable; the server's log has the reason");
        }
        if (member == null) {
            return null;
        }
        if (!failure.getAndSet("").isEmpty()) {
            log.info("the LDAP directory {} is available again", provider.name());
        }
        return match(member);
    }

    /** The name of the principal. */
    String userName(Match match) {
        return provider.name() + '#' + match.name();
    }

    /** Fails as {@link IdentityProvider#principal}. */
    Principal principal(Match match) {
        return provider.principal(match.name(), rule -> match.rules().contains(rule.id()), match.groups());
    }

    private Match match(LdapClient.Member member) {
        Set<String> rules = groupByRule.keySet().stream()
                .filter(rule -> member.groups().contains(groupByRule.get(rule)))
                .collect(Collectors.toUnmodifiableSet());
        String groups = member.groups().stream()
                .map(LdapName::toString)
                .sorted()
                .limit(SHOWN_GROUPS)
                .collect(Collectors.joining("; ", "groups: [", member.groups().size() > SHOWN_GROUPS ? "; ...]" : "]"));
        return new Match(member.name(), rules, LogText.of(groups, MAX_SHOWN_LENGTH));
    }

    private RegistryException unavailable(String problem) {
        return RegistryException.unavailable("the LDAP directory " + provider.name() + ' ' + problem);
    }
}
