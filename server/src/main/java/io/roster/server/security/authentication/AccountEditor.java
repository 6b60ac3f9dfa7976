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
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes users, tokens and roles. New ones become durable data, which all servers of a cluster have; those in the users
 * file stay there, and in a cluster {@link ClusterFileAccounts} decides about them. Each method returns a future that
 * fails with a {@link RegistryException}. Thread: any; does not block.
 */
public final class AccountEditor {

    /** How often a change is tried again because somebody else has changed the same account. */
    private static final int ATTEMPTS = 5;

    private final UsersEditor file;
    private final LoginService logins;
    private final KnownUsers users;

    /** Null on a standalone server. */
    private final @Nullable ClusterFileAccounts cluster;

    /**
     * The editor of a standalone server.
     *
     * @param file changes the users file
     * @param logins checks and hashes passwords
     */
    public AccountEditor(UsersEditor file, LoginService logins, KnownUsers users) {
        this(file, logins, users, null);
    }

    private AccountEditor(
            UsersEditor file, LoginService logins, KnownUsers users, @Nullable ClusterFileAccounts cluster) {
        this.file = file;
        this.logins = logins;
        this.users = users;
        this.cluster = cluster;
    }

    /** The editor of a member of a cluster, which never writes the users file. */
    public AccountEditor inCluster(MemberFiles files) {
        return new AccountEditor(file, logins, users, new ClusterFileAccounts(files, users.store()));
    }

    /** What this server's users file has under a name, or null. */
    public @Nullable FileEntry findInFile(String name) {
        UserDirectory content = users.ofFile();
        return content.find(name) == null
                ? null
                : new FileEntry(file.path().toAbsolutePath().toString(), content.tokenDigest(name));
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
                .thenCompose(hash -> isDurable || cluster != null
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
     * Creates a user, or changes one of the durable data. A concurrent change of the other field is kept.
     *
     * @param password null to keep the present password
     * @param permissions null to keep the present grants and roles
     */
    public CompletableFuture<Void> setUser(
            String name, @Nullable String password, @Nullable Permissions permissions, Precondition precondition) {
        CompletableFuture<@Nullable String> hash = password == null
                ? CompletableFuture.completedFuture(null)
                : hash(password).thenApply(done -> done);
        return hash.thenCompose(secret -> changeDurable(name, () -> {
            Account present = find(name);
            precondition.check(ErrorText.ACCOUNT.of(name), present == null ? 0 : present.revision());
            Account user = present == null ? newUser(name, secret) : present;
            return new AccountCommand.PutAccount(changed(user, secret, permissions));
        }));
    }

    private Account newUser(String name, @Nullable String secret) {
        checkNew(name);
        if (secret == null) {
            throw RegistryException.invalid("password", "", ErrorText.NEW_PASSWORD.of());
        }
        return new Account(name, PrincipalView.Kind.USER, secret, List.of(), List.of(), 0);
    }

    private static Account changed(Account user, @Nullable String secret, @Nullable Permissions permissions) {
        if (user.kind() != PrincipalView.Kind.USER) {
            throw RegistryException.invalid("name", user.name(), "a name that no token has");
        }
        if (secret == null && permissions == null && !user.permissions().isEmpty()) {
            throw keepOrClear(CommonText.USER.of(user.name()));
        }
        Account next = secret == null ? user : user.withSecret(secret);
        return permissions == null ? next : next.withPermissions(AccountChecker.checked(permissions));
    }

    /** On the wire, an empty list of grants looks like an omitted one. */
    private static RegistryException keepOrClear(Sentence subject) {
        return RegistryException.of(RegistryException.Code.INVALID_ARGUMENT, ErrorText.KEEP_OR_CLEAR.of(subject));
    }

    /** Creates a user; ABORTED if the name is in use. */
    public CompletableFuture<Void> createUser(String name, String password) {
        return hash(password)
                .thenCompose(hash -> checkFiles(name)
                        .thenCompose(absent -> execute(new AccountCommand.PutAccount(newUser(name, hash)))));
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
        return changeDurable(name, () -> new AccountCommand.PutAccount(change.apply(existingUser(name))));
    }

    /** Fails as {@link #editUser} would because of the name, and changes nothing. */
    public CompletableFuture<Void> checkUser(String name) {
        return checkFiles(name).thenRun(() -> existingUser(name));
    }

    /** Removes a user and revokes its logins; NOT_FOUND if there is none with this name in the durable data. */
    public CompletableFuture<Void> deleteUser(String name) {
        return changeDurable(name, () -> {
                    existingUser(name);
                    return new AccountCommand.RemoveAccount(name);
                })
                .thenCompose(done -> users.onDeleted(name));
    }

    /** Adds a token and returns it. Fails with INVALID_ARGUMENT if the name or a grant cannot be used. */
    public CompletableFuture<ApiToken> createToken(String name, List<Grant> grants) {
        if (users.store() == AccountStore.NONE) {
            return cluster == null
                    ? file.createToken(name, grants)
                    : CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.TOKEN_ONLY_IN_FILES.of(
                            file.path().toAbsolutePath().toString())));
        }
        ApiToken token = ApiToken.random();
        return changeDurable(name, () -> {
                    checkNew(name);
                    return new AccountCommand.PutAccount(new Account(
                            name,
                            PrincipalView.Kind.TOKEN,
                            token.sha256(),
                            AccountChecker.checked(grants),
                            List.of(),
                            0));
                })
                .thenApply(done -> token);
    }

    /** Removes a token. Fails with NOT_FOUND if there is none with this name. */
    public CompletableFuture<Void> deleteToken(String name) {
        if (cluster != null) {
            return cluster.revokeToken(name)
                    .thenCompose(isRevoked ->
                            isRevoked ? CompletableFuture.completedFuture(null) : deleteDurableToken(name));
        }
        return find(name) == null ? file.deleteToken(name) : deleteDurableToken(name);
    }

    /** Removes a token of the durable data, whatever the users file has. */
    public CompletableFuture<Void> deleteDurableToken(String name) {
        return retried(() -> {
            checkLocal(name);
            Account token = find(name);
            if (token == null || token.kind() != PrincipalView.Kind.TOKEN) {
                throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(ErrorText.TOKEN.of(Text.shown(name))));
            }
            return new AccountCommand.RemoveAccount(name);
        });
    }

    /**
     * Creates a role or replaces its grants.
     *
     * @param grants null if the request names none, which is an INVALID_ARGUMENT for a role that has some
     */
    public CompletableFuture<Void> setRole(String name, @Nullable List<Grant> grants, Precondition precondition) {
        return editRole(name, precondition, present -> {
            if (grants == null && !present.isEmpty()) {
                throw keepOrClear(CommonText.ROLE.of(name));
            }
            return grants == null ? present : grants;
        });
    }

    /** Creates a role or changes its grants. */
    public CompletableFuture<Void> editRole(String name, Function<List<Grant>, List<Grant>> change) {
        return editRole(name, Precondition.NONE, change);
    }

    private CompletableFuture<Void> editRole(
            String name, Precondition precondition, Function<List<Grant>, List<Grant>> change) {
        return retried(() -> {
            AccountChecker.checkName(name);
            UserRole present = accounts().role(name);
            UserRole role = present == null ? new UserRole(name, List.of(), 0) : present;
            precondition.check(CommonText.ROLE.of(name), role.revision());
            return new AccountCommand.PutRole(role.withGrants(AccountChecker.checked(change.apply(role.grants()))));
        });
    }

    /** Removes a role; NOT_FOUND if there is none, FAILED_PRECONDITION if it is built in. */
    public CompletableFuture<Void> deleteRole(String name) {
        if (name.equals(UserRole.ADMIN.name())) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.ROLE_FIXED.of(name)));
        }
        return name.length() > AccountChecker.MAX_NAME_LENGTH
                ? CompletableFuture.failedFuture(
                        RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.ROLE.of(Text.shown(name)))))
                : execute(new AccountCommand.RemoveRole(name));
    }

    /** Whether the users file has an entry with this name. It hides a durable account of the same name. */
    public boolean isInFile(String name) {
        return users.directory().isInFile(name);
    }

    /** Throws FAILED_PRECONDITION for a user of an issuer or of the LDAP directory. */
    private void checkLocal(String name) {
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

    private Account existingUser(String name) {
        checkLocal(name);
        Account account = find(name);
        if (account != null && account.kind() == PrincipalView.Kind.USER) {
            return account;
        }
        boolean isInFile = account == null && users.directory().find(name) != null;
        if (isInFile) {
            throw RegistryException.precondition(ErrorText.IN_USERS_FILE.of(name));
        }
        throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.USER.of(name)));
    }

    private void checkNew(String name) {
        AccountChecker.checkName(name);
        if (users.directory().find(name) != null) {
            throw RegistryException.precondition(
                    find(name) == null ? ErrorText.IN_USERS_FILE_ALREADY.of(name) : ErrorText.EXISTS_ALREADY.of(name));
        }
    }

    private CompletableFuture<String> hash(String password) {
        return logins.newPasswords().hashAssigned(password);
    }

    /** Changes a durable account. In a cluster, no member's users file may hide it. */
    private CompletableFuture<Void> changeDurable(String name, Supplier<AccountCommand> command) {
        return checkFiles(name).thenCompose(absent -> retried(command));
    }

    private CompletableFuture<Void> checkFiles(String name) {
        return cluster == null ? CompletableFuture.completedFuture(null) : cluster.checkAbsent(name);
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
