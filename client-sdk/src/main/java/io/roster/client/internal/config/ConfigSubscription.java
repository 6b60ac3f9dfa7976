// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.grpc.Status;
import io.roster.client.CiphertextPolicy;
import io.roster.client.Config;
import io.roster.client.ConfigListener;
import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigFailure;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscription of a client to one configuration: a stream of the server, which is opened again when it breaks, and the
 * listeners. Loop only.
 */
final class ConfigSubscription implements WatchStream.Owner {
    private static final Logger log = LoggerFactory.getLogger(ConfigSubscription.class);

    private final ConfigName name;
    private final CiphertextPolicy ciphertext;
    private final WatchStream stream;
    private final ConfigCache cache;
    private final FallbackVersion fallback = new FallbackVersion();
    private final List<ConfigMailbox> mailboxes = new ArrayList<>();
    private final List<Consumer<@Nullable Rejection>> waiting = new ArrayList<>();

    /** Each runs once, after the next version or refusal, or when the subscription ends. */
    private final List<Runnable> behind = new ArrayList<>();

    /** The latest version; null before it is known. */
    private @Nullable Configuration latest;

    /** A later version that the listeners do not get, because the client lacks the secrets grant; else null. */
    private @Nullable Configuration withheld;

    /** Whether the listeners have ever had content, so that an absence is a removal. */
    private boolean hadContent;

    private boolean isFromCache;
    /** Whether the server does not know the latest version. Its revision may mean another content there. */
    private boolean isUnconfirmed;

    /** Whether a server has denied access, and none has sent an event since. */
    private boolean isDenied;

    /** Whether the present stream cannot decrypt the configuration. It exists, although no content comes. */
    private boolean isUndecryptable;

    /** Counts the versions in events, so that a late response does not replace a newer version. */
    private int versions;

    /** Whether the content of the last event is being requested. */
    private boolean isFetching;

    /** The client has all changes until this revision. */
    private long revision;

    ConfigSubscription(ConfigName name, WatchSettings settings, ConfigCache cache) {
        this.name = name;
        this.ciphertext = settings.ciphertext();
        this.stream = new WatchStream(settings, this);
        this.cache = cache;
    }

    /** Adds a listener; returns false if there is an equal one. */
    boolean add(ConfigMailbox mailbox) {
        if (mailboxes.stream().anyMatch(other -> other.listener().equals(mailbox.listener()))) {
            return false;
        }
        mailboxes.add(mailbox);
        if (latest != null && withheld == null) {
            mailbox.put(latest);
        }
        return true;
    }

    void remove(ConfigListener listener) {
        mailboxes.removeIf(mailbox -> {
            boolean isFound = mailbox.listener().equals(listener);
            if (isFound) {
                mailbox.close();
            }
            return isFound;
        });
        onOutcome();
    }

    boolean hasListeners() {
        return !mailboxes.isEmpty();
    }

    /** Calls a function when the first content is known, with null, or when the server refuses the subscription. */
    void whenKnown(Consumer<@Nullable Rejection> done) {
        if (withheld != null) {
            done.accept(denial());
        } else if (latest != null) {
            done.accept(null);
        } else {
            waiting.add(done);
        }
    }

    /**
     * Reads the configuration, and waits until the stream has delivered that version or a later one. Listeners get only
     * what the stream sends, because the response of the read may overtake older events.
     *
     * @param then also runs if the read fails; it does not run if neither the read nor the stream continues
     */
    void catchUp(Session session, Runnable then) {
        int before = versions;
        stream.read(
                session,
                name,
                found -> {
                    if (!hasListeners() || isUnconfirmed || hasDelivered(found)) {
                        then.run();
                    } else if (before != versions && !isFetching) {
                        catchUp(session, then);
                    } else {
                        behind.add(() -> catchUp(session, then));
                    }
                },
                (status, retryAfterMs) -> then.run());
    }

    /** @param read null if the configuration does not exist */
    private boolean hasDelivered(@Nullable Configuration read) {
        Configuration last = lastReceived();
        if (last == null || last.getRemoved()) {
            return last != null && (read == null || revision >= read.getRevision());
        }
        return read != null
                && (Math.max(revision, last.getRevision()) >= read.getRevision()
                        || last.getContent().equals(read.getContent()));
    }

    @Override
    public void open(Session session) {
        endStream();
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigMessages.selector(name))
                .setAfterRevision(revision);
        Configuration last = lastReceived();
        if (last != null) {
            // The server's data may have been restored meanwhile.
            request.setResyncRevision(last.getRemoved() ? 0 : last.getRevision());
        }
        stream.open(session, request);
    }

    private @Nullable Configuration lastReceived() {
        return withheld != null ? withheld : latest;
    }

    @Override
    public void onEvent(Session session, ConfigEvent event) {
        isDenied = false;
        isUndecryptable = event.hasFailure() || (isUndecryptable && !event.hasConfig());
        isUnconfirmed = isUndecryptable || (event.getUnconfirmed() && !event.hasConfig());
        if (event.hasFailure()) {
            onUndecryptable(event.getFailure());
        }
        if (isUnconfirmed) {
            return;
        }
        Configuration config = ConfigMessages.withKnownContent(event.getConfig(), lastReceived());
        if (event.getResync()) {
            revision = 0;
            fallback.onResync();
        }
        if (event.hasConfig()) {
            versions++;
            isFetching = !config.getRemoved() && !config.hasContent();
            if (isFetching) {
                get(session);
            } else {
                onReceived(marked(config, session));
            }
        } else if (withheld != null && !isFetching) {
            onReceived(withheld);
        } else if (!isFetching) {
            onReceived(latest == null || isFromCache ? ConfigMessages.ABSENT : latest);
        }
        if (!isFetching) {
            revision = Math.max(revision, event.getRevision());
        }
    }

    /** The stream stays open, and sends the content when the server has the key again. */
    private void onUndecryptable(ConfigFailure failure) {
        versions++;
        isFetching = false;
        if (failure.getLoginOutdated()) {
            return;
        }
        String reason = failure.getReason();
        if (latest != null) {
            log.warn("the server cannot decrypt {}; its listeners keep the last content: {}", name, reason);
        } else {
            log.warn("the server cannot decrypt {}: {}", name, reason);
        }
        String message = "subscribe to the configuration " + name + ": " + reason;
        endWaiting(new Rejection(new RosterException(RosterException.Code.FAILED_PRECONDITION, message), 0));
    }

    private void get(Session session) {
        int version = versions;
        stream.get(session, name, found -> {
            if (found != null && version == versions) {
                isFetching = false;
                revision = Math.max(revision, found.getRevision());
                onReceived(marked(found, session));
            }
        });
    }

    /** See {@link SecretsGrant#marked}. */
    Configuration marked(Configuration version, Session session) {
        return SecretsGrant.marked(version, lastReceived(), session);
    }

    private void onReceived(Configuration version) {
        if (version.getLacksSecretsGrant() && ciphertext == CiphertextPolicy.DENY) {
            withhold(version);
            return;
        }
        withheld = null;
        isFromCache = false;
        cache.onReceived(name, version);
        publish(version);
        // Listeners are not called for a content that they have, so their last outcome holds for this version, too.
        onOutcome();
    }

    /** The stream stays open. The server sends the version again when the client has the grant. */
    private void withhold(Configuration version) {
        if (withheld == null || withheld.getRevision() != version.getRevision()) {
            log.warn(
                    "the listeners of {} do not get revision {}: {}",
                    name,
                    version.getRevision(),
                    SecretsGrant.MISSING);
        }
        withheld = version;
        // An earlier version may have the same secret in plain text.
        cache.onDenied(name);
        onDenied();
        report(version.getRevision(), SecretsGrant.REJECTION);
        endWaiting(denial());
    }

    private Rejection denial() {
        return new Rejection(SecretsGrant.denial("subscribe to the configuration " + name), 0);
    }

    /** The version for a read that no server answers; null if there is none. */
    @Nullable
    Configuration fallback() {
        return fallback.get(revision);
    }

    void onRead(Configuration version) {
        fallback.onRead(version);
    }

    void onReadDenied() {
        fallback.onDenied();
    }

    /** Uses a version from the local cache until a server responds. */
    void restore(Configuration saved) {
        isFromCache = true;
        publish(saved);
    }

    private void publish(Configuration version) {
        latest = version;
        hadContent |= !version.getRemoved();
        fallback.onWatched(version);
        mailboxes.forEach(mailbox -> mailbox.put(version));
        endWaiting(null);
    }

    /** Reports the latest version once a listener has rejected it, or all have applied it; then it is also saved. */
    void onOutcome() {
        Configuration version = latest;
        if (version == null || isFromCache || isDenied || withheld != null) {
            return;
        }
        Outcome outcome = outcome(ConfigMessages.config(version));
        if (version.getRemoved()) {
            cache.save(name, version);
            // The application may need a restart to drop the removed values, or it may keep them.
            if (hadContent && outcome != null) {
                report(0, outcome);
            }
            return;
        }
        if (outcome == null) {
            return;
        }
        fallback.onOutcome(version, outcome);
        if (outcome.isRejected()) {
            cache.onRejected(name, version);
        } else {
            cache.save(name, version);
        }
        report(version.getRevision(), outcome);
    }

    private void report(long ofRevision, Outcome outcome) {
        if (!isUnconfirmed && !isFetching) {
            stream.report(name, ofRevision, outcome);
        }
    }

    /** {@link ConfigMailbox#outcome} for all listeners together. */
    private @Nullable Outcome outcome(Optional<Config> config) {
        boolean isComplete = hasListeners();
        Outcome all = Outcome.APPLIED;
        for (ConfigMailbox mailbox : mailboxes) {
            Outcome outcome = mailbox.outcome(config);
            if (outcome == null) {
                isComplete = false;
            } else if (outcome.isRejected()) {
                return outcome;
            } else {
                all = all.with(outcome.unused());
            }
        }
        return isComplete ? all : null;
    }

    /** A server has denied access: no further listener gets the version from the local cache. */
    void onDenied() {
        isDenied = true;
        fallback.onDenied();
        if (isFromCache) {
            latest = null;
        }
    }

    private void endWaiting(@Nullable Rejection refusal) {
        List<Consumer<@Nullable Rejection>> ended = List.copyOf(waiting);
        waiting.clear();
        ended.forEach(done -> done.accept(refusal));
        continueCatchUps();
    }

    private void continueCatchUps() {
        List<Runnable> continued = List.copyOf(behind);
        behind.clear();
        continued.forEach(Runnable::run);
    }

    @Override
    public void onEnd(Session session, Status status, long retryAfterMs) {
        endStream();
        if (ProtoMapper.isDenial(status.getCode().name())) {
            cache.onDenied(name);
            onDenied();
        }
        if (!UnaryCall.isTemporary(status)) {
            RosterException refusal = UnaryCall.exception("subscribe to the configuration " + name, status);
            log.warn("{}; trying again", refusal.getMessage());
            endWaiting(new Rejection(refusal, retryAfterMs));
        }
        if (hasListeners()) {
            stream.reopenLater(session, retryAfterMs);
        }
    }

    /** The session has ended; the next one continues. */
    void onLost() {
        endStream();
    }

    private void endStream() {
        isFetching = false;
        isUndecryptable = false;
        stream.end();
    }

    /**
     * Ends the subscription; its listeners receive no more events. The stream ends, and the future completes, when the
     * server knows that this is no crash.
     */
    CompletableFuture<Void> close() {
        mailboxes.forEach(ConfigMailbox::close);
        mailboxes.clear();
        continueCatchUps();
        return stream.close();
    }
}
