// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Template;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The users, tokens, roles, revocations and logouts in the durable data. Immutable: each change creates another object. */
public final class Accounts {

    public static final Accounts NONE =
            new Accounts(new TreeMap<>(), new TreeMap<>(), Revocations.NONE, Logouts.NONE, RevokedTokens.NONE);

    /** Each change copies the map, and each takes memory on every server. */
    private static final int MAX_ACCOUNTS = 10_000;

    private static final int MAX_ROLES = 1_000;

    private final SortedMap<String, Account> accounts;
    private final SortedMap<String, UserRole> roles;
    private final Revocations revocations;
    private final Logouts logouts;
    private final RevokedTokens revokedTokens;

    private Accounts(
            SortedMap<String, Account> accounts,
            SortedMap<String, UserRole> roles,
            Revocations revocations,
            Logouts logouts,
            RevokedTokens revokedTokens) {
        this.revokedTokens = revokedTokens;
        this.logouts = logouts;
        this.revocations = revocations;
        this.accounts = accounts;
        this.roles = roles;
    }

    /** All users and tokens, sorted by name. */
    public Collection<Account> all() {
        return List.copyOf(accounts.values());
    }

    /** All roles but {@link UserRole#ADMIN}, sorted by name. */
    public Collection<UserRole> roles() {
        return List.copyOf(roles.values());
    }

    public Logouts logouts() {
        return logouts;
    }

    public Revocations revocations() {
        return revocations;
    }

    public RevokedTokens revokedTokens() {
        return revokedTokens;
    }

    /** The account with this name, or null. */
    public @Nullable Account find(String name) {
        return accounts.get(name);
    }

    /** The role with this name, or null. */
    public @Nullable UserRole role(String name) {
        return name.equals(UserRole.ADMIN.name()) ? UserRole.ADMIN : roles.get(name);
    }

    /** An account as a principal, with the grants of its roles. */
    Principal principal(Account account) {
        List<Grant> grants = new ArrayList<>(account.grants());
        for (String name : account.roles()) {
            UserRole role = role(name);
            if (role != null) {
                grants.addAll(role.grants());
            }
        }
        return new Principal(account.name(), grants);
    }

    /**
     * The accounts after a change.
     *
     * @param revision the revision of what the command puts; grows with each command
     * @throws RegistryException if the command is refused
     */
    public Accounts after(AccountCommand command, long revision) {
        if (command instanceof AccountCommand.PutAccount put) {
            Account account = put.account();
            Account present = accounts.get(account.name());
            checkRevision(
                    ErrorText.ACCOUNT, account.name(), present == null ? 0 : present.revision(), account.revision());
            account.roles().forEach(this::checkRole);
            checkRoom(present == null, accounts.size(), MAX_ACCOUNTS, "accounts");
            return with(account.withRevision(revision));
        } else if (command instanceof AccountCommand.PutRole put) {
            UserRole role = put.role();
            UserRole present = role(role.name());
            if (role.name().equals(UserRole.ADMIN.name())) {
                throw RegistryException.precondition(ErrorText.ROLE_FIXED.of(role.name()));
            }
            checkRevision(CommonText.ROLE, role.name(), present == null ? 0 : present.revision(), role.revision());
            checkRoom(present == null, roles.size(), MAX_ROLES, "roles");
            return with(role.withRevision(revision));
        } else if (command instanceof AccountCommand.RevokeLogins revoke) {
            if (revocations.isBeyondLimit(revoke.revocation())) {
                throw RegistryException.exhausted(
                        "users with revoked logins",
                        Revocations.LIMIT,
                        "repeat the command at a member of release 0.10");
            }
            return after(new AccountCommand.RevokeLoginsBeyondLimit(revoke.revocation()), revision);
        } else if (command instanceof AccountCommand.RevokeLoginsBeyondLimit revoke) {
            return new Accounts(accounts, roles, revocations.after(revoke.revocation()), logouts, revokedTokens);
        } else if (command instanceof AccountCommand.LogOut end) {
            return new Accounts(accounts, roles, revocations, logouts.after(end.logout()), revokedTokens);
        } else if (command instanceof AccountCommand.RevokeToken revoke) {
            TreeMap<String, Account> next = new TreeMap<>(accounts);
            Account hidden = next.get(revoke.name());
            if (hidden != null && hidden.kind() == PrincipalView.Kind.TOKEN) {
                next.remove(revoke.name());
            }
            return new Accounts(next, roles, revocations, logouts, revokedTokens.with(revoke.digests()));
        } else if (command instanceof AccountCommand.RemoveAccount remove) {
            TreeMap<String, Account> next = new TreeMap<>(accounts);
            if (next.remove(remove.name()) == null) {
                throw notFound(ErrorText.ACCOUNT, remove.name());
            }
            return new Accounts(next, roles, revocations, logouts, revokedTokens);
        }
        return withoutRole(((AccountCommand.RemoveRole) command).name(), revision);
    }

    private static void checkRevision(Template what, String name, long present, long expected) {
        if (present == expected) {
            return;
        }
        throw RegistryException.aborted(
                expected == 0
                        ? ErrorText.EXISTS_ALREADY.of(what.of(name))
                        : ErrorText.OTHER_REVISION.of(what.of(name), present, expected));
    }

    private static void checkRoom(boolean isNew, int size, int limit, String what) {
        if (isNew && size >= limit) {
            throw RegistryException.exhausted(what, limit, ErrorText.REMOVE_SOME_ACCOUNTS.of());
        }
    }

    private void checkRole(String name) {
        if (role(name) == null) {
            throw notFound(CommonText.ROLE, name);
        }
    }

    private static RegistryException notFound(Template what, String name) {
        return RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(what.of(name)));
    }

    private Accounts withoutRole(String name, long revision) {
        TreeMap<String, UserRole> nextRoles = new TreeMap<>(roles);
        if (nextRoles.remove(name) == null) {
            throw notFound(CommonText.ROLE, name);
        }
        TreeMap<String, Account> next = new TreeMap<>(accounts);
        next.replaceAll((unused, account) -> {
            if (!account.roles().contains(name)) {
                return account;
            }
            List<String> left = new ArrayList<>(account.roles());
            left.remove(name);
            return account.withRoles(left).withRevision(revision);
        });
        return new Accounts(next, nextRoles, revocations, logouts, revokedTokens);
    }

    /** The accounts with another one, without checks: it was read from a backup or snapshot. */
    public Accounts with(Account account) {
        TreeMap<String, Account> next = new TreeMap<>(accounts);
        next.put(account.name(), account);
        return new Accounts(next, roles, revocations, logouts, revokedTokens);
    }

    /** The accounts with another revocation, without checks: it was read from a backup or snapshot. */
    public Accounts with(Revocation revocation) {
        return new Accounts(accounts, roles, revocations.with(revocation), logouts, revokedTokens);
    }

    /** The accounts with another logout, without checks: it was read from a backup or snapshot. */
    public Accounts with(Logout logout) {
        return new Accounts(accounts, roles, revocations, logouts.with(logout), revokedTokens);
    }

    /** The accounts with more revoked tokens, without checks: they were read from a backup or snapshot. */
    public Accounts withRevokedTokens(Collection<String> digests) {
        return new Accounts(accounts, roles, revocations, logouts, revokedTokens.with(digests));
    }

    /** The accounts with another role, without checks: it was read from a backup or snapshot. */
    public Accounts with(UserRole role) {
        TreeMap<String, UserRole> next = new TreeMap<>(roles);
        next.put(role.name(), role);
        return new Accounts(accounts, next, revocations, logouts, revokedTokens);
    }
}
