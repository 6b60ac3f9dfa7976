// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes every call. When authentication is off, it permits everything. It records refused calls
 * and the changes of operators in the audit log. Thread: any.
 */
public final class AccessControl implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(AccessControl.class);

    private final AuditLog audit = new AuditLog();
    private final @Nullable UsersFile file;
    private final @Nullable LoginTokens tokens;
    private final @Nullable LoginService logins;
    private final @Nullable SingleSignOn signOn;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final OpenCalls openCalls = new OpenCalls(this::standing);
    private final LongSupplier wallMs;

    /** What the users file contains. Guarded by this object's lock. */
    private UserDirectory ofFile = new UserDirectory();

    /** The users file and the durable accounts. Written with this object's lock. */
    private volatile UserDirectory directory = new UserDirectory();

    private volatile AccountStore accounts = AccountStore.NONE;

    /** Null if authentication is off. Set once, before other threads use this object. */
    private @Nullable AccountEditor editor;

    private AccessControl(
            @Nullable UsersFile file, @Nullable LoginTokens tokens, LongSupplier nowMs, LongSupplier wallMs) {
        this.wallMs = wallMs;
        this.file = file;
        this.tokens = tokens;
        this.logins = tokens == null ? null : new LoginService(() -> directory, tokens, audit, nowMs);
        this.signOn = tokens == null ? null : new SingleSignOn(() -> directory, tokens, audit, nowMs);
    }

    /** Access control without authentication: every caller may do everything. */
    public static AccessControl off() {
        return new AccessControl(null, null, () -> 0, () -> 0);
    }

    /**
     * Access control by a users file. The file is read again when it changes.
     *
     * @param users the users file
     * @param keys where the key for login tokens is if not in the users file
     * @param nowMs a monotonic clock
     * @throws IOException if the file or the key is invalid or unreadable
     */
    public static AccessControl of(
            Path users, TokenKey keys, long tokenLifetimeMs, FileWatcher watch, LongSupplier nowMs) throws IOException {
        return of(users, keys, tokenLifetimeMs, watch, nowMs, System::currentTimeMillis);
    }

    /** @param wallMs the time of day, by which logins expire */
    static AccessControl of(
            Path users, TokenKey keys, long tokenLifetimeMs, FileWatcher watch, LongSupplier nowMs, LongSupplier wallMs)
            throws IOException {
        FileWatcher.FileStates before = FileWatcher.FileStates.of(List.of(users));
        byte[] key = keys.readOrCreate(new UsersFile(users).tokenKey());
        LoginTokens tokens = new LoginTokens(key, tokenLifetimeMs, wallMs);
        AccessControl access = new AccessControl(new UsersFile(users), tokens, nowMs, wallMs);
        access.read();
        UsersEditor file = new UsersEditor(users, access::read);
        watch.watch(before, () -> {
            file.reload();
            access.audit.changedByServer("ReloadUsers", "the users file", List.of());
        });
        watch.onEachCheck(() -> access.signOn().issuers().refreshKeys());
        access.editor = new AccountEditor(
                file, Objects.requireNonNull(access.logins), () -> access.directory, () -> access.accounts);
        return access;
    }

    private void read() throws UnusableFileException {
        UserDirectory next = Objects.requireNonNull(file).read();
        log.info("loaded {} users, tokens and certificates", next.size());
        synchronized (this) {
            ofFile = next;
        }
        update();
        signOn().use(next.issuers());
    }

    /** The users file or the durable accounts have changed. */
    private void update() {
        synchronized (this) {
            UserDirectory next = ofFile.with(accounts.accounts());
            directory
                    .passwordsChangedIn(next)
                    .forEach(user -> log.info("a password was changed. {}", LoginRevoker.afterPasswordChange(user)));
            directory = next;
        }
        // First, so that the stream of a revoked caller ends as unauthenticated.
        openCalls.endRevoked();
        listeners.forEach(Runnable::run);
    }

    /** Accepts the durable accounts beside those of the users file. Has no effect if authentication is off. */
    public void use(AccountStore durable) {
        if (isOn()) {
            accounts = durable;
            durable.onChange(this::update);
            update();
        }
    }

    /** Adds a task that runs when permissions may have changed. It runs on any thread and must not block. */
    public void onChange(Runnable task) {
        listeners.add(task);
    }

    /** Whether callers must authenticate. */
    public boolean isOn() {
        return tokens != null;
    }

    /** The SHA-256 of the users file that is in force; empty if authentication is off. */
    public String usersDigest() {
        return directory.fileDigest();
    }

    /** The key that signs the login tokens of this server; empty if authentication is off. Anyone who has it can create tokens. */
    public byte[] tokenKey() {
        return tokens == null ? new byte[0] : tokens.key();
    }

    /**
     * Accepts the login tokens of another server of the cluster from now on.
     *
     * @param key the {@link #tokenKey} of that server; ignored if it is empty
     */
    public void acceptTokensOf(String server, byte[] key) {
        if (tokens != null && key.length > 0) {
            tokens.accept(server, key);
        }
    }

    /** See {@link LoginTokens#acceptNacos}. Has no effect if authentication is off. */
    public boolean acceptTokensOfNacos() {
        return tokens == null || tokens.acceptNacos();
    }

    /** Whether this server accepts the signature and the form of a login token. Its user is not checked. */
    public boolean acceptsSignatureOf(String token) {
        return tokens == null || tokens.isAccepted(token);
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
        LdapProvider ldap = directory.ldap();
        return ldap != null && caller.principal().name().startsWith(ldap.name() + '#');
    }

    /** How many calls were refused since the start. */
    public long refusals() {
        return audit.refusals();
    }

    /** Refuses the login tokens of a server that has left the cluster. */
    public void refuseTokensOf(String server) {
        if (tokens != null) {
            tokens.refuse(server);
        }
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
     * Finds the principal of a login token, an API token or an issuer's JWT.
     *
     * @throws RegistryException UNAUTHENTICATED if the token is unknown or has expired; see also
     *     {@link Issuers#authenticate}
     */
    public Principal authenticateToken(String token) {
        if (tokens == null) {
            return Principal.UNRESTRICTED;
        }
        UserDirectory known = directory;
        Principal foreign = signOn().issuers().authenticate(token, known);
        if (foreign != null) {
            return foreign;
        }
        if (token.length() > LoginTokens.MAX_LENGTH) {
            throw LoginTokens.invalid();
        }
        if (!token.startsWith(ApiToken.PREFIX)) {
            return tokens.verify(token, known);
        }
        String sha256 = new ApiToken(token).sha256();
        Principal principal = known.byTokenDigest(sha256);
        if (principal == null) {
            throw LoginTokens.invalid();
        }
        return principal.provenBy(new Credential.Token(sha256));
    }

    /** The principal of a login token that has expired or is of a former password; null for any other token. */
    public @Nullable Principal outdatedLogin(String token) {
        return tokens == null || token.length() > LoginTokens.MAX_LENGTH || token.startsWith(ApiToken.PREFIX)
                ? null
                : tokens.outdated(token, directory);
    }

    /** The principal of a trusted client certificate; null if the users file does not contain its subject. */
    public @Nullable Principal authenticateCertificate(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        Principal principal = directory.bySubject(subject);
        return principal == null ? null : principal.provenBy(new Credential.Certificate(subject));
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

    /** What the credential of a caller is worth now. An anonymous caller counts as revoked. */
    public Standing standing(Caller caller) {
        UserDirectory known = directory;
        return isOn() ? standing(caller.principal(), known.current(caller.principal()), known) : Standing.CURRENT;
    }

    /** @param present the same principal in the directory; null if it was removed */
    private Standing standing(Principal proven, @Nullable Principal present, UserDirectory known) {
        return present == null
                ? Standing.REVOKED
                : proven.credential().standing(proven.name(), known, signOn().issuers(), wallMs.getAsLong());
    }

    /** The principal with its present grants; they may have changed since the caller was authenticated. */
    private Principal current(Caller caller) {
        if (!isOn()) {
            return Principal.UNRESTRICTED;
        }
        UserDirectory known = directory;
        Principal present = known.current(caller.principal());
        return present == null || standing(caller.principal(), present, known) == Standing.REVOKED
                ? Principal.ANONYMOUS
                : present;
    }

    /**
     * Checks that a caller may get decrypted content now. May wait for the durable data, so not on an event loop.
     *
     * @throws RegistryException UNAUTHENTICATED unless its credential is current
     */
    public void requireCurrent(Caller caller) {
        // A member that catches up can show a new secret before it has reported the revocation that came first.
        if (!accounts.accounts().equals(directory.durable())) {
            update();
        }
        Standing standing = standing(caller);
        if (standing != Standing.CURRENT) {
            throw standing.isOutdated()
                    ? RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.LOGIN_OUTDATED.of())
                    : OpenCalls.revoked();
        }
    }

    /** Where each stream and waiting poll must be added, so that a revocation ends it. */
    public OpenCalls openCalls() {
        return openCalls;
    }

    /** Revokes logins; FAILED_PRECONDITION if authentication is off. */
    public LoginRevoker revoker() {
        if (!isOn()) {
            throw RegistryException.precondition(ErrorText.NO_AUTHENTICATION.of());
        }
        return new LoginRevoker(() -> directory, () -> accounts);
    }

    /**
     * Checks that a caller has a role in a service.
     *
     * @param action the name of the call, for the audit log
     * @throws RegistryException PERMISSION_DENIED, or UNAUTHENTICATED if the caller is unknown
     */
    public void authorize(Caller caller, Role role, ServiceName service, String action) {
        if (!current(caller).may(role, service)) {
            throw refused(caller, role, action, service.toString());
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
            throw refused(caller, role, action, "configuration " + namespace + '/' + name);
        }
    }

    /** Checks that a caller has a role on some configurations of a namespace, before a long request is read. */
    public void authorizeSomeConfig(Caller caller, Role role, String namespace, String action) {
        if (current(caller).grants().stream().noneMatch(grant -> grant.coversSomeConfig(role, namespace))) {
            throw refused(caller, role, action, "the configurations of " + namespace);
        }
    }

    /** Whether a caller has a role on a configuration; see {@link #authorizeConfig}. */
    public boolean mayConfig(Caller caller, Role role, String namespace, String name) {
        return current(caller).mayConfig(role, namespace, name);
    }

    /**
     * Checks that a caller has a role in all services.
     *
     * @throws RegistryException as {@link #authorize}
     */
    public void authorizeAll(Caller caller, Role role, String action) {
        if (!current(caller).mayEverywhere(role)) {
            throw refused(caller, role, action, "the server");
        }
    }

    /**
     * Checks that a caller has a role in at least one service.
     *
     * @throws RegistryException as {@link #authorize}
     */
    public void authorizeAny(Caller caller, Role role, String action) {
        if (!current(caller).maySomewhere(role)) {
            throw refused(caller, role, action, "any service");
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

    private RegistryException refused(Caller caller, Role role, String action, String on) {
        boolean isKnown = !current(caller).equals(Principal.ANONYMOUS);
        String reason = isKnown
                ? caller.principal().name() + " may not " + role + " on " + on
                : "the caller is not authenticated (expected: a token, a login or a certificate)";
        audit.refused(caller, action, on, reason);
        return RegistryException.of(
                isKnown ? RegistryException.Code.PERMISSION_DENIED : RegistryException.Code.UNAUTHENTICATED, reason);
    }

    /** Like {@link #authenticateToken(String)}; an invalid token is noted in the audit log. */
    public Principal authenticateToken(String token, String from, String action) {
        try {
            return authenticateToken(token);
        } catch (RegistryException refusal) {
            audit.refused(refusal.callerOr(Principal.ANONYMOUS.name()), from, action, "the server", refusal.text());
            throw refusal;
        }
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
        Principal known = directory.find(name);
        if (known == null && current(caller).mayEverywhere(Role.OPERATE)) {
            throw RegistryException.notFound(ErrorText.NO_SUCH_USER.of(name));
        }
        return known != null && known.may(role, service);
    }

    /**
     * Changes users, tokens and roles.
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
        return directory.views();
    }

    public AuditLog audit() {
        return audit;
    }

    /** What a caller may do now. */
    public List<Grant> grants(Caller caller) {
        return current(caller).grants();
    }

    /** Whether a caller has any role in a namespace. */
    public boolean maySee(Caller caller, String namespace) {
        return current(caller).maySee(namespace);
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
            auditAccess(new Caller(authenticateToken(token), from), "logout", "server", "OK");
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
        audit.store().close();
    }

    /** Tests whether a caller has a role for a service. Each test uses the present permissions. */
    public Predicate<ServiceName> permitted(Caller caller, Role role) {
        return isOn() ? service -> current(caller).may(role, service) : service -> true;
    }
}
