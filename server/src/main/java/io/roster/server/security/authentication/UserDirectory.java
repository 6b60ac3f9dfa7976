// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.ldap.LdapSearch;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.PrincipalView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All users, tokens and certificates. Not changed after it was built. */
public final class UserDirectory {

    private static final Logger log = LoggerFactory.getLogger(UserDirectory.class);

    private final Map<String, Principal> principals = new HashMap<>();
    private final Map<String, User> users = new HashMap<>();
    private final List<String> hashes = new ArrayList<>();
    private final Map<String, Principal> tokens = new HashMap<>();

    private final Map<String, String> tokenDigestsByName = new HashMap<>();
    private final Map<X500Principal, Principal> subjects = new HashMap<>();

    private final Map<String, IdentityProvider> providers = new HashMap<>();
    private final List<TrustedIssuer> issuers = new ArrayList<>();

    /** The grants of the providers' rules by id, including those of their shared roles. */
    private final Map<String, List<Grant>> ruleGrants = new HashMap<>();

    /** The principals that are durable data. */
    private final Map<String, Account> accounts = new HashMap<>();

    private @Nullable LdapProvider ldap;
    private @Nullable Principal anonymous;
    private String fileDigest = "";
    private Accounts durableData = Accounts.NONE;
    private Map<String, Integer> unsavedRemovals = Map.of();

    /**
     * This directory and the durable accounts. If both have a name, the durable account has no effect. A revoked token
     * of this directory counts as absent.
     *
     * @param removals see {@link RemovedUsers#notIn}
     */
    UserDirectory with(Accounts durable, Map<String, Integer> removals) {
        UserDirectory all = new UserDirectory();
        all.unsavedRemovals = removals;
        all.ldap = ldap;
        all.anonymous = anonymous;
        all.durableData = durable;
        all.fileDigest = fileDigest;
        all.principals.putAll(principals);
        all.users.putAll(users);
        all.hashes.addAll(hashes);
        tokens.forEach((sha256, principal) -> {
            if (durable.revokedTokens().has(sha256)) {
                all.principals.remove(principal.name());
            } else {
                all.addToken(sha256, principal);
            }
        });
        all.subjects.putAll(subjects);
        all.issuers.addAll(issuers);
        providers.values().forEach(all::addProvider);
        providers.values().forEach(provider -> provider.rules().forEach(rule -> all.addRoles(rule, durable)));
        for (Account account : durable.all()) {
            Principal principal = durable.principal(account);
            if (!all.add(principal)) {
                log.warn(
                        "the account {} that was created through the API is ignored, because the users file"
                                + " has an entry with the same name",
                        account);
                continue;
            }
            all.accounts.put(account.name(), account);
            if (account.kind() == PrincipalView.Kind.USER) {
                all.addUser(new User(principal, account.secret()));
            } else if (!durable.revokedTokens().has(account.secret())) {
                all.addToken(account.secret(), principal);
            }
        }
        return all;
    }

    /** The durable data that it was built from. */
    Accounts durable() {
        return durableData;
    }

    /** See {@link Revocations#mark}. */
    long mark(String user) {
        return durableData.revocations().mark(revokedAs(user)) + unsavedRemovals.getOrDefault(user, 0);
    }

    /** The name of a user in a {@link Revocation}. All spellings of an LDAP user have the same one. */
    String revokedAs(String user) {
        LdapProvider provider = ldap;
        return provider != null && provider.name().equals(Principal.providerOf(user))
                ? provider.name()
                        + '#'
                        + LdapSearch.fold(user.substring(provider.name().length() + 1))
                : user;
    }

    /** The users that have another password in a later directory. */
    Stream<String> passwordsChangedIn(UserDirectory later) {
        return users.keySet().stream().filter(name -> {
            User next = later.user(name);
            return next != null
                    && !next.hash().equals(Objects.requireNonNull(user(name)).hash());
        });
    }

    Stream<String> usersMissingIn(UserDirectory later) {
        return users.keySet().stream().filter(name -> later.user(name) == null);
    }

    public String fileDigest() {
        return fileDigest;
    }

    void setFileDigest(String digest) {
        fileDigest = digest;
    }

    /**
     * Adds a principal.
     *
     * @return false if the name is already in use
     */
    boolean add(Principal principal) {
        return principals.putIfAbsent(principal.name(), principal) == null;
    }

    void grantToAnonymous(List<Grant> grants) {
        anonymous = grants.isEmpty() ? null : new Principal(Principal.ANONYMOUS.name(), grants);
    }

    /** The principal of clients without credentials; null if they have no grants. */
    @Nullable
    Principal anonymous() {
        return anonymous;
    }

    void useLdap(LdapProvider provider) {
        ldap = provider;
    }

    @Nullable
    public LdapProvider ldap() {
        return ldap;
    }

    boolean isInFile(String name) {
        return principals.containsKey(name) && !accounts.containsKey(name);
    }

    boolean hasProvider(String name) {
        return providers.containsKey(name);
    }

    void addUser(User user) {
        users.put(user.principal().name(), user);
        hashes.add(user.hash());
    }

    /**
     * Adds a token.
     *
     * @param sha256 the digest of the token in lower-case hex
     * @return false if another token has the digest
     */
    boolean addToken(String sha256, Principal principal) {
        tokenDigestsByName.put(principal.name(), sha256);
        return tokens.putIfAbsent(sha256, principal) == null;
    }

    boolean addSubject(X500Principal subject, Principal principal) {
        return subjects.putIfAbsent(subject, principal) == null;
    }

    /** Adds a provider; false if another one has its name. */
    boolean addProvider(IdentityProvider provider) {
        provider.rules().forEach(rule -> grantsOf(rule).addAll(rule.grants()));
        return providers.putIfAbsent(provider.name(), provider) == null;
    }

    /** Adds an issuer; false if another one accepts the same tokens. */
    boolean addIssuer(TrustedIssuer issuer) {
        return issuers.stream().noneMatch(issuer::hasSameTokens) && issuers.add(issuer);
    }

    public List<TrustedIssuer> issuers() {
        return issuers;
    }

    private void addRoles(IdentityProvider.Rule rule, Accounts durable) {
        for (String name : rule.roles()) {
            UserRole role = durable.role(name);
            if (role != null) {
                grantsOf(rule).addAll(role.grants());
            }
        }
    }

    private List<Grant> grantsOf(IdentityProvider.Rule rule) {
        return ruleGrants.computeIfAbsent(rule.id(), id -> new ArrayList<>());
    }

    /** A principal with its present grants and no credential; null if its account, or each of its rules, was removed. */
    @Nullable
    Principal current(Principal earlier) {
        if (!earlier.isForeign()) {
            return earlier.isAnonymous() ? anonymous : find(earlier.name());
        }
        List<Grant> grants = new ArrayList<>();
        boolean hasRule = false;
        for (String id : earlier.rules()) {
            List<Grant> ofRule = ruleGrants.get(id);
            if (ofRule != null) {
                hasRule = true;
                grants.addAll(ofRule);
            }
        }
        return hasRule ? new Principal(earlier.name(), grants, earlier.rules()) : null;
    }

    /** A provider's user who logs in, with the present grants; PERMISSION_DENIED if there are none. */
    Principal admit(Principal matched) {
        Principal principal = current(matched);
        if (principal == null || principal.grants().isEmpty()) {
            throw RegistryException.denied(
                    matched.name(),
                    "the rules give " + matched.name()
                            + " no grants, because their roles do not exist or are empty. Ask an operator to"
                            + " check these roles");
        }
        return principal;
    }

    /** A principal whose password or single sign-on was correct while this directory was in force. */
    Principal loggedIn(Principal principal) {
        User user = user(principal.name());
        return principal.provenBy(
                new VerifiedCredential.Login(user == null ? null : user.fingerprint(), mark(principal.name())));
    }

    @Nullable
    public Principal find(String name) {
        return principals.get(name);
    }

    @Nullable
    User user(String name) {
        return users.get(name);
    }

    /**
     * The password hash to compare with when a name is unknown. It is the hash of some user, and always the same one
     * for a name, so a check takes as long as for a real user even if the hashes have different costs.
     */
    String hashForUnknown(String name) {
        return hashes.isEmpty() ? Passwords.DUMMY : hashes.get(Math.floorMod(name.hashCode(), hashes.size()));
    }

    /** Finds the principal of a token. The lookup by digest does not leak the token through its response time. */
    @Nullable
    Principal byTokenDigest(String sha256) {
        return tokens.get(sha256);
    }

    /** The digest of the token with this name; empty if there is none. */
    String tokenDigest(String name) {
        return tokenDigestsByName.getOrDefault(name, "");
    }

    @Nullable
    Principal bySubject(X500Principal subject) {
        return subjects.get(subject);
    }

    /** All accounts, the anonymous clients, and a principal for each rule of an identity provider. */
    public Stream<Principal> grantees() {
        return Stream.concat(
                Stream.concat(principals.values().stream(), Stream.ofNullable(anonymous)),
                ruleGrants.entrySet().stream().map(rule -> new Principal(rule.getKey(), rule.getValue())));
    }

    /** All entries, sorted by name. */
    public List<PrincipalView> views() {
        return principals.values().stream()
                .map(this::view)
                .sorted(Comparator.comparing(PrincipalView::name))
                .toList();
    }

    private PrincipalView view(Principal principal) {
        Account account = accounts.get(principal.name());
        return account == null
                ? new PrincipalView(principal.name(), kind(principal), principal.grants(), List.of(), true, 0)
                : new PrincipalView(
                        principal.name(), account.kind(), account.grants(), account.roles(), false, account.revision());
    }

    private PrincipalView.Kind kind(Principal principal) {
        if (users.containsKey(principal.name())) {
            return PrincipalView.Kind.USER;
        }
        return tokenDigestsByName.containsKey(principal.name())
                ? PrincipalView.Kind.TOKEN
                : PrincipalView.Kind.CERTIFICATE;
    }

    int size() {
        return principals.size();
    }
}
