// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes users, tokens and roles. New ones become durable data, which all servers of a cluster have; those in the users
 * file stay there. Each method returns a future that fails with a {@link RegistryException}. Thread: any; does not block.
 */
public final class AccountEditor {

    /** How often a change is tried again because somebody else has changed the same account. */
    private static final int ATTEMPTS = 5;

    private static final int MAX_GRANTS = 100;
    private static final int MAX_ROLES = 10_000;
    private static final int MAX_NAME_LENGTH = 512;

    private final UsersEditor file;
    private final LoginService logins;
    private final KnownUsers users;

    /**
     * @param file changes the users file
     * @param logins checks and hashes passwords
     */
    public AccountEditor(UsersEditor file, LoginService logins, KnownUsers users) {
        this.file = file;
        this.logins = logins;
        this.users = users;
    }

    /** The durable accounts and roles. */
    public Accounts accounts() {
        return users.store().accounts();
    }

    /**
     * Changes the password of a user who knows the old one. All login tokens of the user end. Fails as
     * {@link LoginService#login}, or with INVALID_ARGUMENT if the new password cannot be used.
     *
     * @param host the address of the client without the port
     */
    public CompletableFuture<Void> changePassword(String user, String oldPassword, String newPassword, String host) {
        User checked = users.directory().user(user);
        return logins.verify(user, oldPassword, host)
                .thenCompose(known -> replacePassword(new Caller(known, host), "ChangePassword", checked, newPassword));
    }

    /**
     * The same for a caller who is authenticated already.
     *
     * @param action the name of the call, for the audit log
     * @throws RegistryException if the caller has no password on this server
     */
    public CompletableFuture<Void> setOwnPassword(Caller caller, String action, String password) {
        return replacePassword(caller, action, users.directory().user(caller.authenticatedName()), password);
    }

    /** Replaces only the password that the user had when the request came: a waiting change must not undo a reset. */
    private CompletableFuture<Void> replacePassword(
            Caller caller, String action, @Nullable User user, String password) {
        String name = caller.principal().name();
        if (user == null) {
            RegistryException denial = withoutPassword(caller.principal());
            logins.audit().refused(caller, action, name, denial.text());
            throw denial;
        }
        Account durable = find(name);
        boolean isDurable = durable != null && durable.secret().equals(user.hash());
        return logins.newPasswords()
                .hashOwn(name, password)
                .thenCompose(hash -> isDurable
                        ? editUser(name, present -> {
                            if (!present.secret().equals(user.hash())) {
                                throw UsersEditor.changedMeanwhile(name);
                            }
                            return present.withSecret(hash);
                        })
                        : file.replaceHash(name, user.hash(), hash))
                .whenComplete((done, failure) ->
                        logins.audit().operated(caller, action, name, List.of(), AuditLog.outcome(failure)));
    }

    private static RegistryException withoutPassword(Principal caller) {
        String problem = caller.name() + " has no password on this server";
        return caller.isForeign()
                ? RegistryException.precondition(problem + "; change the password at the identity provider")
                : RegistryException.denied(
                        caller.name(), problem + ", because it is a token or a certificate, not a user");
    }

    /** Gives a user of the durable data another password. NOT_FOUND if there is no such user. */
    public CompletableFuture<Void> setPassword(String user, String password) {
        return hash(password).thenCompose(hash -> editUser(user, present -> present.withSecret(hash)));
    }

    /**
     * Creates a user, or replaces one of the durable data.
     *
     * @param password null to keep the present password
     */
    public CompletableFuture<Void> setUser(
            String name, @Nullable String password, List<Grant> grants, List<String> roles) {
        CompletableFuture<@Nullable String> hash = password == null
                ? CompletableFuture.completedFuture(null)
                : hash(password).thenApply(done -> done);
        return hash.thenCompose(secret -> retried(() -> {
            Account present = find(name);
            if (present == null) {
                checkNew(name);
                if (secret == null) {
                    throw RegistryException.invalid("password", "", ErrorText.NEW_PASSWORD.of());
                }
            } else if (present.kind() != PrincipalView.Kind.USER) {
                throw RegistryException.invalid("name", name, "a name that no token has");
            }
            String kept = present == null ? "" : present.secret();
            return new AccountCommand.PutAccount(new Account(
                    name,
                    PrincipalView.Kind.USER,
                    secret == null ? kept : secret,
                    checked(grants),
                    checkedRoles(roles),
                    present == null ? 0 : present.revision()));
        }));
    }

    /** Creates a user; ABORTED if the name is in use. */
    public CompletableFuture<Void> createUser(String name, String password) {
        return hash(password).thenCompose(hash -> {
            checkNew(name);
            return execute(new AccountCommand.PutAccount(
                    new Account(name, PrincipalView.Kind.USER, hash, List.of(), List.of(), 0)));
        });
    }

    /** Creates or replaces a user of the durable data with the hash and the roles that it has in another registry. */
    public CompletableFuture<Void> copyUser(Account user) {
        return retried(() -> {
            checkCopy(user);
            Account present = find(user.name());
            return new AccountCommand.PutAccount(
                    present == null ? user : present.withSecret(user.secret()).withRoles(user.roles()));
        });
    }

    /** Throws why {@link #copyUser} would be refused. */
    public void checkCopy(Account user) {
        Account present = find(user.name());
        if (!Passwords.isHash(user.secret())) {
            throw RegistryException.precondition("the source registry does not provide the hash of its password");
        } else if (present == null || present.kind() != PrincipalView.Kind.USER) {
            checkNew(user.name());
        }
    }

    /** Changes a user of the durable data; NOT_FOUND if there is none with this name. */
    public CompletableFuture<Void> editUser(String name, Function<Account, Account> change) {
        return retried(() -> new AccountCommand.PutAccount(change.apply(existing(name, PrincipalView.Kind.USER))));
    }

    /** Removes a user and revokes its logins; NOT_FOUND if there is none with this name in the durable data. */
    public CompletableFuture<Void> deleteUser(String name) {
        return retried(() -> {
                    existing(name, PrincipalView.Kind.USER);
                    return new AccountCommand.RemoveAccount(name);
                })
                .thenCompose(done -> users.onDeleted(name));
    }

    /** Adds a token and returns it. Fails with INVALID_ARGUMENT if the name or a grant cannot be used. */
    public CompletableFuture<ApiToken> createToken(String name, List<Grant> grants) {
        if (users.store() == AccountStore.NONE) {
            return file.createToken(name, grants);
        }
        ApiToken token = ApiToken.random();
        return retried(() -> {
                    checkNew(name);
                    return new AccountCommand.PutAccount(
                            new Account(name, PrincipalView.Kind.TOKEN, token.sha256(), checked(grants), List.of(), 0));
                })
                .thenApply(done -> token);
    }

    /** Removes a token. Fails with NOT_FOUND if there is none with this name. */
    public CompletableFuture<Void> deleteToken(String name) {
        if (find(name) == null) {
            return file.deleteToken(name);
        }
        return retried(() -> {
            existing(name, PrincipalView.Kind.TOKEN);
            return new AccountCommand.RemoveAccount(name);
        });
    }

    /** Creates a role or changes its grants. */
    public CompletableFuture<Void> editRole(String name, Function<List<Grant>, List<Grant>> change) {
        return retried(() -> {
            checkName(name);
            UserRole present = accounts().role(name);
            UserRole role = present == null ? new UserRole(name, List.of(), 0) : present;
            return new AccountCommand.PutRole(role.withGrants(checked(change.apply(role.grants()))));
        });
    }

    /** Removes a role; NOT_FOUND if there is none, FAILED_PRECONDITION if it is built in. */
    public CompletableFuture<Void> deleteRole(String name) {
        if (name.equals(UserRole.ADMIN.name())) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.ROLE_FIXED.of(name)));
        }
        return name.length() > MAX_NAME_LENGTH
                ? CompletableFuture.failedFuture(
                        RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.ROLE.of(Text.shown(name)))))
                : execute(new AccountCommand.RemoveRole(name));
    }

    /** Whether the users file has an entry with this name. It hides a durable account of the same name. */
    public boolean isInFile(String name) {
        return users.directory().isInFile(name);
    }

    /** Throws FAILED_PRECONDITION for a user of an issuer or of the LDAP directory. */
    public void checkLocal(String name) {
        int end = name.indexOf('#');
        if (end >= 0 && users.directory().hasProvider(name.substring(0, end))) {
            throw RegistryException.precondition(Text.shown(name)
                    + " belongs to an identity provider; change the user there, or change the"
                    + " provider's rules in the users file");
        }
    }

    private @Nullable Account find(String name) {
        return accounts().find(name);
    }

    private Account existing(String name, PrincipalView.Kind kind) {
        checkLocal(name);
        Account account = find(name);
        if (account != null && account.kind() == kind) {
            return account;
        }
        boolean isInFile = account == null && users.directory().find(name) != null;
        if (isInFile) {
            throw RegistryException.precondition(ErrorText.IN_USERS_FILE.of(name));
        }
        throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(
                (kind == PrincipalView.Kind.USER ? CommonText.USER : ErrorText.TOKEN).of(name)));
    }

    private void checkNew(String name) {
        checkName(name);
        if (users.directory().find(name) != null) {
            throw RegistryException.precondition(
                    find(name) == null ? ErrorText.IN_USERS_FILE_ALREADY.of(name) : ErrorText.EXISTS_ALREADY.of(name));
        }
    }

    private static List<Grant> checked(List<Grant> grants) {
        if (grants.size() > MAX_GRANTS) {
            throw RegistryException.invalid("grants", grants.size(), ErrorText.AT_MOST.of(MAX_GRANTS));
        }
        for (Grant grant : grants) {
            if (grant.namespace().isEmpty() || grant.namespace().length() > MAX_NAME_LENGTH) {
                throw RegistryException.invalid("grants.namespace", grant.namespace(), ErrorText.NAMESPACE_OR_ALL.of());
            }
            if (grant.prefix().length() > MAX_NAME_LENGTH) {
                throw RegistryException.invalid(
                        "grants.service_prefix", grant.prefix(), ErrorText.AT_MOST_CHARACTERS.of(MAX_NAME_LENGTH));
            }
        }
        return grants;
    }

    /** Checks only the size; whether the roles exist is decided when the command is applied. */
    private static List<String> checkedRoles(List<String> roles) {
        if (roles.size() > MAX_ROLES || roles.stream().anyMatch(role -> role.length() > MAX_NAME_LENGTH)) {
            throw RegistryException.invalid("roles", "too large", "at most " + MAX_ROLES + " role names");
        }
        return roles;
    }

    private static void checkName(String name) {
        if (!Principal.isName(name)) {
            throw RegistryException.invalid("name", name, ErrorText.ACCOUNT_CHARACTERS.of());
        }
    }

    private CompletableFuture<String> hash(String password) {
        return logins.newPasswords().hashAssigned(password);
    }

    /** Executes a command that depends on the present accounts, again if they have changed in between. */
    private CompletableFuture<Void> retried(Supplier<AccountCommand> command) {
        return retried(command, ATTEMPTS);
    }

    private CompletableFuture<Void> retried(Supplier<AccountCommand> command, int attempts) {
        return CompletableFuture.completedFuture(command)
                .thenCompose(next -> execute(next.get()))
                .exceptionallyCompose(failure -> {
                    Throwable cause = Futures.cause(failure);
                    boolean isOutdated = cause instanceof RegistryException refusal
                            && refusal.code() == RegistryException.Code.ABORTED;
                    return isOutdated && attempts > 1
                            ? retried(command, attempts - 1)
                            : CompletableFuture.failedFuture(cause);
                });
    }

    private CompletableFuture<Void> execute(AccountCommand command) {
        return users.store().execute(command);
    }
}
