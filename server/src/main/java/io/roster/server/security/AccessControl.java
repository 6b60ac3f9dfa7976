// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.google.common.base.Ticker;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.AnonymousClients;
import io.roster.server.security.authentication.Authenticator;
import io.roster.server.security.authentication.KnownUsers;
import io.roster.server.security.authentication.LdapProvider;
import io.roster.server.security.authentication.LoginRevoker;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.authentication.LoginTokens;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.authentication.PolledSubscriptions;
import io.roster.server.security.authentication.SingleSignOn;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.authentication.UserDirectory;
import io.roster.server.security.authentication.UsersEditor;
import io.roster.server.security.authentication.UsersFile;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes every call, and holds the other parts of security. When authentication is off, it permits everything. It
 * records refused calls and the changes of operators in the audit log. Thread: any.
 */
public final class AccessControl implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(AccessControl.class);

    private final AuditLog audit;
    private final RejectedClients rejected = new RejectedClients(() -> System.nanoTime() / 1_000_000);
    private final KnownUsers users;
    private final Authenticator authenticator;
    private final AnonymousClients anonymous;
    private final OpenCalls openCalls;
    private final PolledSubscriptions polled;

    // These are null if authentication is off.
    private final @Nullable LoginService logins;
    private final @Nullable SingleSignOn signOn;
    private final @Nullable UsersEditor file;
    private final @Nullable AccountEditor editor;

    private AccessControl() {
        this.audit = new AuditLog();
        this.users = new KnownUsers(AccountStore.NONE);
        this.logins = null;
        this.signOn = null;
        this.file = null;
        this.editor = null;
        this.authenticator = new Authenticator(users, null, () -> signOn().issuers(), audit, () -> 0);
        this.anonymous = new AnonymousClients(users::directory, () -> 0);
        this.openCalls = new OpenCalls(authenticator::standing, anonymous);
        this.polled = new PolledSubscriptions(authenticator::standing, () -> 0);
    }

    private AccessControl(
            Path path,
            AccountStore accounts,
            LoginTokens tokens,
            Workers workers,
            LongSupplier nowMs,
            LongSupplier wallMs) {
        this.audit = new AuditLog(Ticker.systemTicker(), wallMs);
        this.users = new KnownUsers(accounts);
        UsersFile content = new UsersFile(path);
        this.logins = new LoginService(users::directory, accounts, tokens, audit, nowMs);
        this.signOn = new SingleSignOn(users::directory, tokens, audit, nowMs);
        this.file = new UsersEditor(path, () -> read(content), workers);
        this.editor = new AccountEditor(file, logins, users);
        this.authenticator = new Authenticator(users, tokens, signOn::issuers, audit, wallMs);
        this.anonymous = new AnonymousClients(users::directory, nowMs);
        this.openCalls = new OpenCalls(authenticator::standing, anonymous);
        this.polled = new PolledSubscriptions(authenticator::standing, nowMs);
        // First, so that the stream of a revoked caller ends as unauthenticated.
        users.onChange(openCalls::endRevoked);
    }

    /** Access control without authentication: every caller may do everything. */
    public static AccessControl off() {
        return new AccessControl();
    }

    /**
     * Access control by a users file. The file is read again when it changes.
     *
     * @param users the users file
     * @param accounts the durable accounts, which count beside those of the file
     * @param keys where the key for login tokens is if not in the users file
     * @param nowMs a monotonic clock
     * @throws IOException if the file or the key is invalid or unreadable
     */
    public static AccessControl of(
            Path users,
            AccountStore accounts,
            TokenKey keys,
            long tokenLifetimeMs,
            FileWatcher watch,
            Workers workers,
            LongSupplier nowMs)
            throws IOException {
        return of(users, accounts, keys, tokenLifetimeMs, watch, workers, nowMs, System::currentTimeMillis);
    }

    /** The same with another clock for the time of day, by which logins expire. */
    public static AccessControl of(
            Path users,
            AccountStore accounts,
            TokenKey keys,
            long tokenLifetimeMs,
            FileWatcher watch,
            Workers workers,
            LongSupplier nowMs,
            LongSupplier wallMs)
            throws IOException {
        FileWatcher.FileStates before = FileWatcher.FileStates.of(List.of(users));
        byte[] key = keys.readOrCreate(new UsersFile(users).tokenKey());
        LoginTokens tokens = new LoginTokens(key, tokenLifetimeMs, wallMs);
        AccessControl access = new AccessControl(users, accounts, tokens, workers, nowMs, wallMs);
        UsersEditor file = Objects.requireNonNull(access.file);
        file.reload();
        watch.watch(before, () -> {
            file.reload();
            access.audit.changedByServer("ReloadUsers", "the users file", List.of());
        });
        watch.onEachCheck(() -> access.signOn().issuers().refreshKeys());
        watch.onEachCheck(access.users::saveRemovals);
        return access;
    }

    private void read(UsersFile content) throws UnusableFileException {
        UserDirectory next = content.read();
        users.use(next);
        signOn().use(next.issuers());
    }

    /** Adds a task that runs when permissions may have changed. It runs on any thread and must not block. */
    public void onChange(Runnable task) {
        users.onChange(task);
    }

    /** Whether callers must authenticate. */
    public boolean isOn() {
        return authenticator.isOn();
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    /** The SHA-256 of the users file that is in force; empty if authentication is off. */
    public String usersDigest() {
        return users.directory().fileDigest();
    }

    /** The identity providers that fail. Only the log has their addresses and errors. */
    public Stream<Problem> problems() {
        return logins == null
                ? Stream.empty()
                : Stream.concat(logins.outages(), signOn().issuers().outages())
                        .map(outage -> new Problem(Problem.Kind.IDENTITY_PROVIDER, outage + "; see the server's log"));
    }

    /** Whether a caller is a user of the LDAP directory. */
    public boolean isFromLdap(Caller caller) {
        LdapProvider ldap = users.directory().ldap();
        return ldap != null && caller.principal().name().startsWith(ldap.name() + '#');
    }

    /** How many calls were refused since the start. */
    public long refusals() {
        return audit.refusals();
    }

    /** The service that checks passwords; null if authentication is off. */
    public @Nullable LoginService logins() {
        return logins;
    }

    /** The logins through OpenID Connect providers; FAILED_PRECONDITION if authentication is off. */
    public SingleSignOn signOn() {
        if (signOn == null) {
            throw SingleSignOn.notConfigured();
        }
        return signOn;
    }

    /**
     * The caller of a request.
     *
     * @param principal null if the request has no credentials
     * @param from the address, {@code ip:port}
     */
    public Caller caller(@Nullable Principal principal, String from) {
        Principal known = isOn() ? principal : Principal.UNRESTRICTED;
        return new Caller(known == null ? Principal.ANONYMOUS : known, from);
    }

    /** Where each stream and waiting poll must be added, so that a revocation ends it. */
    public OpenCalls openCalls() {
        return openCalls;
    }

    public AnonymousClients anonymous() {
        return anonymous;
    }

    public PolledSubscriptions polled() {
        return polled;
    }

    /** Revokes logins; FAILED_PRECONDITION if authentication is off. */
    public LoginRevoker revoker() {
        if (!isOn()) {
            throw RegistryException.precondition(ErrorText.NO_AUTHENTICATION.of());
        }
        return new LoginRevoker(users::directory, users::store, signOn().issuers());
    }

    /**
     * Checks that a caller has a role in a service.
     *
     * @param action the name of the call, for the audit log
     * @throws RegistryException PERMISSION_DENIED, or UNAUTHENTICATED if the caller is unknown
     */
    public void authorize(Caller caller, Role role, ServiceName service, String action) {
        if (!authenticator.current(caller).may(role, service)) {
            Sentence missing = missing(caller, role, CommonText.SERVICE.of(service), service.namespace());
            throw denied(caller, role, action, service.toString(), missing);
        }
    }

    /**
     * Checks that a caller has a role on a configuration.
     *
     * @param name {@code group/dataId}
     * @throws RegistryException as {@link #authorize}
     */
    public void authorizeConfig(Caller caller, Role role, String namespace, String name, String action) {
        if (!mayConfig(caller, role, namespace, name)) {
            String key = namespace + '/' + name;
            Sentence missing = missing(caller, role, CommonText.CONFIGURATION.of(key), namespace);
            throw denied(caller, role, action, "configuration " + key, missing);
        }
    }

    /** Checks that a caller has a role on some configurations of a namespace, before a long request is read. */
    public void authorizeSomeConfig(Caller caller, Role role, String namespace, String action) {
        if (authenticator.current(caller).grants().stream()
                .noneMatch(grant -> grant.coversSomeConfig(role, namespace))) {
            Sentence missing = missing(caller, role, ErrorText.CONFIGURATIONS_OF.of(namespace), namespace);
            throw denied(caller, role, action, "the configurations of " + namespace, missing);
        }
    }

    /** Checks that a caller may read some services of a namespace. An empty list would hide that it may not. */
    public void authorizeSomeService(Caller caller, String namespace, String action) {
        if (grants(caller).stream().noneMatch(grant -> grant.coversSomeService(namespace))) {
            Sentence missing = missing(caller, Role.READ, ErrorText.SERVICES_OF.of(namespace), namespace);
            throw denied(caller, Role.READ, action, "the services of " + namespace, missing);
        }
    }

    /** Whether a caller has a role on a configuration; see {@link #authorizeConfig}. */
    public boolean mayConfig(Caller caller, Role role, String namespace, String name) {
        return authenticator.current(caller).mayConfig(role, namespace, name);
    }

    /**
     * Checks that a caller has a role in all services.
     *
     * @throws RegistryException as {@link #authorize}
     */
    public void authorizeAll(Caller caller, Role role, String action) {
        if (!authenticator.current(caller).mayEverywhere(role)) {
            Sentence missing = missing(caller, role, ErrorText.WHOLE_SERVER.of(), Grant.EVERY);
            throw denied(caller, role, action, "the server", missing);
        }
    }

    /**
     * Checks that a caller has a role in at least one service.
     *
     * @throws RegistryException as {@link #authorize}
     */
    public void authorizeAny(Caller caller, Role role, String action) {
        if (!authenticator.current(caller).maySomewhere(role)) {
            Sentence missing = ErrorText.PERMISSION_MISSING_EVERYWHERE.of(
                    Principal.displayName(caller.principal().name()), role.word());
            throw denied(caller, role, action, "any service", missing);
        }
    }

    /**
     * Authorizes a call as a whole, before its request is read. What a call may do with one service is authorized when
     * the request was decoded.
     *
     * @throws RegistryException PERMISSION_DENIED, or UNAUTHENTICATED if the caller is unknown
     */
    public void authorizeCall(Caller caller, Permission permission, String action) {
        switch (permission) {
            case NONE, OPTIONAL, PER_REQUEST -> {}
            case READ_ANY, READ, WRITE, OPERATE -> authorizeAny(caller, Role.READ, action);
            case OPERATE_ANY -> authorizeAny(caller, Role.OPERATE, action);
            case READ_ALL -> authorizeAll(caller, Role.READ, action);
            case OPERATE_ALL -> authorizeAll(caller, Role.OPERATE, action);
        }
    }

    private static Sentence missing(Caller caller, Role role, Sentence target, String namespace) {
        return ErrorText.PERMISSION_MISSING.of(
                Principal.displayName(caller.principal().name()), role.word(), target, namespace);
    }

    /** Records a short reason in the audit log. Only the client gets the advice. */
    private RegistryException denied(Caller caller, Role role, String action, String on, Sentence missing) {
        boolean isKnown = !authenticator.current(caller).equals(Principal.ANONYMOUS);
        String reason = isKnown
                ? Principal.displayName(caller.principal().name()) + " may not " + role + " on " + on
                // Fixed text: audit records store it, and their readers search for it.
                : "the caller is not authenticated (expected: a token, a login or a certificate)";
        audit.refused(caller, action, on, reason);
        return isKnown
                ? RegistryException.of(RegistryException.Code.PERMISSION_DENIED, missing)
                : RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.NOT_AUTHENTICATED.of());
    }

    /**
     * Records in the audit log that another server has joined the cluster, or was refused.
     *
     * @param from where it has called from, and the subject of its certificate
     * @param refusal why it was refused, or null
     */
    public void auditJoin(String member, String from, @Nullable String refusal) {
        if (refusal == null) {
            audit.joined(member, from);
        } else {
            audit.refused(member, from, "JoinCluster", "the cluster", refusal);
        }
    }

    /**
     * Chooses among services that have the same name for a consumer: every account that may write one of the
     * result may write them all. The result keeps the order, can be empty, and holds until {@link #onChange}.
     */
    public List<ServiceName> safeSpellings(Collection<ServiceName> spellings) {
        List<ServiceName> safe = new ArrayList<>(spellings);
        if (spellings.size() > 1) {
            users.directory()
                    .grantees()
                    .filter(grantee -> !spellings.stream().allMatch(each -> grantee.may(Role.WRITE, each)))
                    .forEach(grantee -> safe.removeIf(each -> grantee.may(Role.WRITE, each)));
        }
        return safe;
    }

    /** Tests whether a caller may read a service. Each test uses the present permissions. */
    public Predicate<ServiceName> readable(Caller caller) {
        return permitted(caller, Role.READ);
    }

    /**
     * Whether a user, token or certificate has a role in a service. Only operators of the whole server learn whether there is one
     * with this name.
     *
     * @param caller who asks
     * @param name its name
     * @throws RegistryException NOT_FOUND if there is none with this name
     */
    public boolean may(Caller caller, String name, Role role, ServiceName service) {
        if (name.contains("#")) {
            throw RegistryException.invalid("user", name, "a local name; the grants of others depend on their login");
        }
        Principal known = users.directory().find(name);
        if (known == null && authenticator.current(caller).mayEverywhere(Role.OPERATE)) {
            throw RegistryException.notFound(ErrorText.NO_SUCH_USER.of(name));
        }
        return known != null && known.may(role, service);
    }

    /**
     * Changes users, tokens and roles. Commands in a cluster need {@link AccountEditor#inCluster}.
     *
     * @throws RegistryException FAILED_PRECONDITION if authentication is off
     */
    public AccountEditor editor() {
        if (editor == null) {
            throw RegistryException.precondition(ErrorText.NO_AUTHENTICATION.of());
        }
        return editor;
    }

    /** All users, tokens and certificates, sorted by name; empty if authentication is off. */
    public List<PrincipalView> principals() {
        return users.directory().views();
    }

    /** Where each protocol reports the results of registrations. */
    public RejectedClients rejected() {
        return rejected;
    }

    public AuditLog audit() {
        return audit;
    }

    /** What a caller may do now. */
    public List<Grant> grants(Caller caller) {
        return authenticator.current(caller).grants();
    }

    /** Whether a caller has any role in a namespace. */
    public boolean maySee(Caller caller, String namespace) {
        return authenticator.current(caller).maySee(namespace);
    }

    /**
     * Records a change by an operator in the audit log.
     *
     * @param outcome OK, or the reason of the refusal
     */
    public void auditOperation(Caller caller, String action, String on, String outcome) {
        audit.operated(caller, action, on, List.of(), outcome);
    }

    /** Records a logout, before the login ends. An invalid token has no login to end, and is ignored. */
    public void auditLogout(String token, String from) {
        try {
            auditAccess(new Caller(authenticator.authenticateToken(token), from), "logout", "server", "OK");
        } catch (RegistryException invalid) {
            log.debug("a logout from {} has no valid token", from);
        }
    }

    /** Records a login, an export or a decryption in the audit log. */
    public void auditAccess(Caller caller, String action, String on, String outcome) {
        audit.record(AuditKind.ACCESS, caller, action, on, List.of(), outcome);
    }

    @Override
    public void close() {
        if (logins != null) {
            logins.close();
        }
        if (file != null) {
            file.close();
        }
        audit.store().close();
    }

    /** Tests whether a caller has a role for a service. Each test uses the present permissions. */
    public Predicate<ServiceName> permitted(Caller caller, Role role) {
        return isOn() ? service -> authenticator.current(caller).may(role, service) : service -> true;
    }
}
