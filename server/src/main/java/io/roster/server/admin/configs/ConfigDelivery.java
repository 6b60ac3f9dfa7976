// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.ReturningListeners;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.authentication.Standing;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which content and MD5 a client gets, on every protocol. A version with sealed values is decrypted for clients
 * with the secrets grant, and denied to the others. The MD5 of a plain text would let others test guesses, so the rest
 * of the server sees only stored ones. Callers are authorized to read already. Thread: any; no method blocks.
 */
public final class ConfigDelivery {

    /** Replaces an MD5 that may be that of a plain text. It equals none. */
    static final String UNKNOWN_MD5 = "?";

    /** Shown for a listener that cannot report it itself. */
    private static final String DENIAL = "permission denied: the user does not have the secrets grant";

    /** Many clients may ask at once, and a read that waits holds no content. */
    private static final Purpose DECRYPTIONS = new Purpose("secret-decryptions", "reads", 1, 10_000);

    /** One waiting round covers all later changes. */
    private static final Purpose NOTIFICATIONS = new Purpose("secret-notifications", "notifications", 1, 1);

    /** A read that was forgotten is audited again. */
    private static final int MAX_AUDITED = 20_000;

    private final ConfigStore store;
    private final ContentReads contentReads;
    private final ListeningClients listeningClients;
    private final ReturningListeners returning;
    private final AccessControl access;
    private final SealedVersions sealed;
    private final Lane decryptions;
    private final Lane notifications;

    private final Cache<Read, Boolean> audited =
            CacheBuilder.newBuilder().maximumSize(MAX_AUDITED).build();
    private volatile DecryptedContents decrypted;

    private record Read(String principal, String host, long revision, boolean hasFailed) {}

    public ConfigDelivery(
            ConfigStore store,
            ContentReads contentReads,
            ListeningClients listeningClients,
            ReturningListeners returning,
            AccessControl access,
            SecretKeys keys,
            Workers workers) {
        this.store = store;
        this.contentReads = contentReads;
        this.listeningClients = listeningClients;
        this.returning = returning;
        this.access = access;
        this.sealed = new SealedVersions(store, contentReads, workers);
        this.decryptions = workers.open(DECRYPTIONS);
        this.notifications = workers.open(NOTIFICATIONS);
        this.decrypted = new DecryptedContents(keys, contentReads::read);
    }

    public SecretKeys keys() {
        return decrypted.keys();
    }

    /** Replaces the keys, and forgets what the former ones have decrypted. */
    public void use(SecretKeys keys) {
        decrypted = new DecryptedContents(keys, contentReads::read);
        notifyListeners();
    }

    /** Keys or grants have changed, so listeners may be due another content. */
    public void notifyListeners() {
        notifications.offer(listeningClients::onSecretsChanged);
    }

    /** The caller's present grants that include secrets. */
    public List<Grant> secretGrants(Caller caller) {
        return access.isOn()
                ? access.grants(caller).stream().filter(Grant::hasSecrets).toList()
                : List.of();
    }

    /** Whether the caller gets the sealed values of this entry decrypted. The namespace that stores it decides. */
    public boolean decryptsFor(Caller caller, @Nullable ConfigEntry entry) {
        return entry != null && hasGrant(caller, entry.key());
    }

    private boolean hasGrant(Caller caller, ConfigKey stored) {
        for (Grant grant : secretGrants(caller)) {
            if (grant.coversSecrets(stored.namespace(), ConfigPermissions.name(stored))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a sealed value in this stored configuration would be denied to the caller. */
    public boolean lacksGrant(Caller caller, ConfigKey stored) {
        return checksGrants() && !hasGrant(caller, stored);
    }

    /** Whether grants decide what clients get. Without authentication, all get what is stored. */
    public boolean checksGrants() {
        return access.isOn();
    }

    /**
     * Whether a version is denied to clients without the grant, because it has a sealed value outside comments. It takes
     * no caller: a second look at the grants could find a new one, and let the ciphertext pass. Usually complete at
     * once. Fails if the content cannot be read.
     */
    public CompletableFuture<Boolean> needsGrant(ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        ConfigVersion version = wanted.version();
        return entry != null && version != null && checksGrants()
                ? sealed.isSealed(entry.key(), version)
                : CompletableFuture.completedFuture(false);
    }

    /** Whether it is known by now that the caller is denied a version. */
    public boolean isDenied(Caller caller, ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        return entry != null && lacksGrant(caller, entry.key()) && isKnownAsSealed(wanted);
    }

    /** Whether it is known by now that {@link #needsGrant} holds. */
    public boolean isKnownAsSealed(ResolvedConfig wanted) {
        return hasResult(needsGrant(wanted), true);
    }

    private static boolean hasResult(CompletableFuture<Boolean> future, boolean result) {
        return future.isDone() && !future.isCompletedExceptionally() && future.join() == result;
    }

    /** Completes the description of a listener that sends no reports. A denied version counts as rejected. */
    public ListeningClient describe(Caller caller, ResolvedConfig wanted, ListeningClient listener) {
        ListeningClient described = listener.withSecrets(decryptsFor(caller, wanted.entry()));
        return isDenied(caller, wanted) ? described.rejecting(wanted.revision(), DENIAL) : described;
    }

    /** Whether a client may have plain text, perhaps from another member or from a grant that it has lost. */
    public boolean mayHavePlainText(Caller caller) {
        return !keys().isEmpty() || !secretGrants(caller).isEmpty();
    }

    /**
     * The content of a version that exists. If it has sealed values, this fails with PERMISSION_DENIED without the grant,
     * with FAILED_PRECONDITION if they cannot be decrypted, and with UNAUTHENTICATED if the caller's credential is not
     * current.
     *
     * @param action the request, for the audit log
     */
    public CompletableFuture<DeliveredContent> read(Caller caller, ResolvedConfig wanted, String action) {
        ConfigVersion version = Objects.requireNonNull(wanted.version());
        ConfigKey stored = Objects.requireNonNull(wanted.entry()).key();
        if (!hasGrant(caller, stored)) {
            // A caller that was revoked since its authorization has no grants, and must log in again.
            if (access.authenticator().standing(caller) == Standing.REVOKED) {
                return CompletableFuture.failedFuture(OpenCalls.revoked());
            }
            return needsGrant(wanted)
                    .thenCompose(isDenied -> isDenied
                            ? CompletableFuture.failedFuture(deny(caller, action, stored))
                            : readStored(caller, version));
        }
        if (wanted.md5().equals(decrypted.md5(stored, version))) {
            return readStored(caller, version);
        }
        contentReads.countRead();
        return decryptions.submit(caller.budgetName(), () -> decrypt(caller, action, stored, version));
    }

    private CompletableFuture<DeliveredContent> readStored(Caller caller, ConfigVersion version) {
        return contentReads.content(caller, version).thenApply(bytes -> DeliveredContent.stored(version, bytes));
    }

    private RegistryException deny(Caller caller, String action, ConfigKey stored) {
        String user = Principal.displayName(caller.principal().name());
        access.audit().refused(caller, action, "configuration " + stored, user + " does not have the secrets grant");
        return RegistryException.of(
                RegistryException.Code.PERMISSION_DENIED,
                ErrorText.SECRETS_GRANT_MISSING.of(user, stored, stored.namespace()));
    }

    /** The same for a response that does not copy the content on the heap. A large one is read in its turn. */
    public CompletableFuture<DeliveredContent> readInTurn(Caller caller, ResolvedConfig wanted, String action) {
        return contentReads.inTurnIfLarge(
                caller, Objects.requireNonNull(wanted.version()), () -> read(caller, wanted, action));
    }

    /**
     * The same for a response that copies it: the steps for a large content never run on the caller's thread.
     *
     * @param respond called before a large read starts, to add the steps that encode and send the response
     */
    public void readInTurn(
            Caller caller,
            ResolvedConfig wanted,
            String action,
            Consumer<CompletableFuture<DeliveredContent>> respond) {
        ConfigVersion version = Objects.requireNonNull(wanted.version());
        if (!ContentStore.isLarge(version.digest().length())) {
            respond.accept(read(caller, wanted, action));
            return;
        }
        CompletableFuture<DeliveredContent> content = new CompletableFuture<>();
        respond.accept(content);
        var unused = contentReads.inTurn(caller, version, () -> read(caller, wanted, action), content);
    }

    private DeliveredContent decrypt(Caller caller, String action, ConfigKey stored, ConfigVersion version) {
        try {
            DeliveredContent content = decrypted.read(stored, version);
            if (content.holdsSecrets()) {
                access.authenticator().requireCurrent(caller);
                audit(caller, action, stored, version.revision(), null);
            }
            return content;
        } catch (RuntimeException | Error failure) {
            audit(caller, action, stored, version.revision(), failure);
            throw failure;
        }
    }

    private void audit(Caller caller, String action, ConfigKey stored, long revision, @Nullable Throwable failure) {
        Read read = new Read(caller.authenticatedName(), Text.host(caller.from()), revision, failure != null);
        if (audited.asMap().putIfAbsent(read, true) == null) {
            String subject = stored + " revision " + revision + " (" + action + ')';
            String failed = isWithheld(failure) ? "withheld: the credential is not current" : "cannot be decrypted";
            access.auditAccess(caller, "Secrets.Decrypt", subject, failure == null ? "OK" : failed);
        }
    }

    /** Whether {@link #read} has failed because of the caller's credential. */
    public static boolean isWithheld(@Nullable Throwable failure) {
        return hasCode(failure, RegistryException.Code.UNAUTHENTICATED);
    }

    /** Whether {@link #read} has failed because the caller lacks the grant. */
    public static boolean isDenial(@Nullable Throwable failure) {
        return hasCode(failure, RegistryException.Code.PERMISSION_DENIED);
    }

    /** Whether {@link #isWithheld} would hold for a read of a version of which {@link #mustRead} has just been true. */
    public boolean withholds(Caller caller, ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        ConfigVersion version = wanted.version();
        return entry != null
                && version != null
                && access.authenticator().standing(caller).isOutdated()
                && decryptsFor(caller, entry)
                && !wanted.md5().equals(decrypted.md5(entry.key(), version));
    }

    /** Whether {@link #read} has failed because of a sealed value. */
    public static boolean isUndecryptable(@Nullable Throwable failure) {
        return hasCode(failure, RegistryException.Code.FAILED_PRECONDITION);
    }

    private static boolean hasCode(@Nullable Throwable failure, RegistryException.Code code) {
        return failure != null
                && Futures.cause(failure) instanceof RegistryException rejection
                && rejection.code() == code;
    }

    /**
     * Whether a listener with this MD5 must read again. Never while its read would fail: it would repeat it at once.
     *
     * @param mark when the listener has named the MD5; see {@link io.roster.server.config.ReturningListeners#mark}
     * @param compareAgain runs on any thread if the result was false only because the content was not examined yet, or
     *     because this server was not current
     */
    public boolean mustRead(Caller caller, ResolvedConfig wanted, String md5, long mark, Runnable compareAgain) {
        ConfigEntry entry = wanted.entry();
        ConfigVersion version = wanted.version();
        DecryptedContents known = decrypted;
        if (entry == null || !decryptsFor(caller, entry)) {
            return returning.mustRead(wanted, md5, mark, compareAgain) && isReadableWithoutGrant(wanted, compareAgain);
        }
        if (version != null && known.md5(entry.key(), version) == null) {
            known.findMd5(entry.key(), version, decryptions, compareAgain);
            return false;
        }
        return returning.mustRead(
                wanted, storedMd5(wanted, md5, each -> known.md5(entry.key(), each)), mark, compareAgain);
    }

    private boolean isReadableWithoutGrant(ResolvedConfig wanted, Runnable compareAgain) {
        CompletableFuture<Boolean> needsGrant = needsGrant(wanted);
        if (needsGrant.isDone()) {
            // If the lane is full, the listener is compared at its next check.
            return hasResult(needsGrant, false);
        }
        var unused = needsGrant.thenRun(compareAgain);
        return false;
    }

    /** The stored MD5 of the version that a client names by the MD5 of what it has received. Safe to show. */
    public String storedMd5(Caller caller, ResolvedConfig wanted, String md5) {
        ConfigEntry entry = wanted.entry();
        if (entry != null && decryptsFor(caller, entry)) {
            return storedMd5(wanted, md5, each -> decrypted.md5(entry.key(), each));
        }
        return mayHavePlainText(caller)
                ? storedMd5(wanted, md5, each -> each.digest().md5Text())
                : md5;
    }

    private static String storedMd5(
            ResolvedConfig wanted, String md5, Function<ConfigVersion, @Nullable String> delivered) {
        // The wanted one first: after a reseal, several versions have the same plain text.
        ConfigVersion version = wanted.version();
        if (version != null && md5.equals(delivered.apply(version))) {
            return wanted.md5();
        }
        ConfigEntry entry = wanted.entry();
        for (ConfigVersion earlier : entry == null ? List.<ConfigVersion>of() : entry.history()) {
            if (!earlier.isRemoval() && md5.equals(delivered.apply(earlier))) {
                return earlier.digest().md5Text();
            }
        }
        return md5.isEmpty() ? "" : UNKNOWN_MD5;
    }

    /** A problem while a version in force that a client has asked for cannot be decrypted. */
    public Stream<Problem> problems() {
        return Problem.Kind.SECRETS.because(decrypted.problem(store.configs()));
    }

    DecryptedContents decrypted() {
        return decrypted;
    }
}
