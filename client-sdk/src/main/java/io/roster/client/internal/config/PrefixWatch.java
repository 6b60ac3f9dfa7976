// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.grpc.Status;
import io.roster.client.CiphertextPolicy;
import io.roster.client.ConfigName;
import io.roster.client.ConfigPrefixListener;
import io.roster.client.RosterException;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigFailure;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscription of one listener to the configurations of a prefix. Each new stream sends all of them again. A
 * configuration is removed only on evidence: its deletion, its absence from a state that the server calls complete, or
 * a lost permission. Loop only.
 */
final class PrefixWatch implements WatchStream.Owner {
    private static final Logger log = LoggerFactory.getLogger(PrefixWatch.class);

    /** Limits the memory, together with the server's limit for one configuration. */
    private static final int MAX_CONFIGS = 100_000;

    private final ConfigName prefix;
    private final CiphertextPolicy ciphertext;
    private final WatchStream stream;
    private final PrefixMailbox mailbox;

    /** The last version of each configuration, even if the listener does not get it. */
    private final Map<ConfigName, Configuration> known = new HashMap<>();

    /** The known configurations that the present stream has not sent. Their revisions may be of another server. */
    private final Set<ConfigName> unconfirmed = new HashSet<>();

    /** The events whose contents must be requested. That of the first one is on its way, if {@link #isFetching}. */
    private final Map<ConfigName, Configuration> large = new LinkedHashMap<>();

    private boolean isFetching;

    /** Whether the present stream has promised the complete state, and is still sending it. */
    private boolean isResyncing;

    /** Whether the present stream has sent everything that existed at its start. */
    private boolean isComplete;

    /** The client has all changes until this revision. */
    private long revision;

    private @Nullable Consumer<@Nullable Rejection> waiting;

    PrefixWatch(ConfigName prefix, ConfigPrefixListener listener, Executor executor, WatchSettings settings) {
        this.prefix = prefix;
        this.ciphertext = settings.ciphertext();
        this.stream = new WatchStream(settings, this);
        this.mailbox = new PrefixMailbox(prefix + "*", listener, executor, settings, this::report, this::checkReady);
    }

    String operation() {
        return "watch the configurations " + prefix + '*';
    }

    /** Calls a function once: with null when the listener has had all configurations, or when the server refuses. */
    void whenReady(Consumer<@Nullable Rejection> done) {
        waiting = done;
    }

    /** Whether only the listener keeps the watch from being ready. */
    boolean hasArrived() {
        return isComplete && large.isEmpty();
    }

    @Override
    public void open(Session session) {
        endStream();
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigMessages.selector(prefix).setPrefix(true))
                .setOnlyReadable(true)
                .setAfterRevision(revision);
        if (revision != 0 || !known.isEmpty()) {
            // The server's data or the client's permissions may have changed meanwhile.
            request.setResyncRevision(known.values().stream()
                    .mapToLong(Configuration::getRevision)
                    .max()
                    .orElse(0));
        }
        unconfirmed.addAll(known.keySet());
        stream.open(session, request);
    }

    @Override
    public void onEvent(Session session, ConfigEvent event) {
        if (event.getNarrowedToCount() > 0) {
            removeUnconfirmed(name -> event.getNarrowedToList().stream()
                    .noneMatch(readable -> name.dataId().startsWith(readable.getDataId())));
        }
        isResyncing |= event.getResync();
        if (event.hasFailure()) {
            onUndecryptable(event.getFailure());
        } else if (event.hasConfig()) {
            if (known.size() + large.size() >= MAX_CONFIGS && isNew(event.getConfig())) {
                String advice = "more than " + MAX_CONFIGS + " have this prefix. Use a longer one";
                onEnd(session, Status.RESOURCE_EXHAUSTED.withDescription(advice), 0);
                return;
            }
            onVersion(session, event.getConfig());
        }
        // A server without any change has the revision 0.
        boolean isLast = event.getRevision() != 0 || !(event.hasConfig() || event.hasFailure());
        if (isLast && !event.getUnconfirmed()) {
            onComplete(event.getRevision());
        }
    }

    /** The stream stays open, and sends the content when the server has the key again. */
    private void onUndecryptable(ConfigFailure failure) {
        ConfigName name = ConfigMessages.name(failure.getKey());
        unconfirmed.remove(name);
        large.remove(name);
        if (!failure.getLoginOutdated()) {
            log.warn("the server cannot decrypt {}, so listeners do not get it: {}", name, failure.getReason());
        }
    }

    private boolean isNew(Configuration version) {
        return !version.getRemoved() && !known.containsKey(ConfigMessages.name(version.getKey()));
    }

    private void onVersion(Session session, Configuration sent) {
        ConfigName name = ConfigMessages.name(sent.getKey());
        Configuration version = ConfigMessages.withKnownContent(sent, known.get(name));
        boolean wasConfirmed = !unconfirmed.remove(name);
        large.remove(name);
        if (version.getRemoved()) {
            if (remove(name) && wasConfirmed) {
                // This lets the server drop the last report.
                stream.report(name, 0, Outcome.APPLIED);
            }
        } else if (version.hasContent()) {
            onContent(session, name, version);
        } else {
            large.put(name, version);
            fetchNext(session);
        }
    }

    /** One at a time, because each content may have megabytes. */
    private void fetchNext(Session session) {
        if (isFetching || large.isEmpty()) {
            return;
        }
        isFetching = true;
        Configuration announced = large.values().iterator().next();
        ConfigName name = ConfigMessages.name(announced.getKey());
        stream.get(session, name, found -> {
            isFetching = false;
            // A later event may have replaced the one that this response belongs to.
            if (large.remove(name, announced) && found != null) {
                onContent(session, name, found);
            }
            fetchNext(session);
            checkReady();
        });
    }

    private void onContent(Session session, ConfigName name, Configuration received) {
        Configuration last = known.get(name);
        Configuration version = SecretsGrant.marked(received, last, session);
        known.put(name, version);
        // The listener is not called for content that it has, so its last outcome holds for this version, too.
        report(name);
        if (!isWithheld(version)) {
            mailbox.offer(name, version);
        } else if (last == null || !isWithheld(last) || last.getRevision() != version.getRevision()) {
            log.warn("listeners do not get revision {} of {}: {}", version.getRevision(), name, SecretsGrant.MISSING);
        }
    }

    /** The listener has no acknowledgement through which it could detect ciphertext. */
    private boolean isWithheld(Configuration version) {
        return version.getLacksSecretsGrant() && ciphertext != CiphertextPolicy.IGNORE;
    }

    private void report(ConfigName name) {
        Configuration version = known.get(name);
        if (version == null || unconfirmed.contains(name)) {
            return;
        }
        Outcome outcome = isWithheld(version) ? SecretsGrant.REJECTION : mailbox.outcome(name, version);
        if (outcome != null) {
            stream.report(name, version.getRevision(), outcome);
        }
    }

    private void onComplete(long until) {
        if (isResyncing) {
            isResyncing = false;
            removeUnconfirmed(any -> true);
        }
        revision = until;
        isComplete = true;
        checkReady();
    }

    private void removeUnconfirmed(Predicate<ConfigName> isGone) {
        for (ConfigName name : unconfirmed.stream().filter(isGone).toList()) {
            unconfirmed.remove(name);
            remove(name);
        }
    }

    private boolean remove(ConfigName name) {
        boolean wasKnown = known.remove(name) != null;
        if (wasKnown) {
            mailbox.offer(name, ConfigMessages.ABSENT);
        }
        return wasKnown;
    }

    private void checkReady() {
        if (waiting != null && hasArrived() && mailbox.isIdle()) {
            endWaiting(null);
        }
    }

    private void endWaiting(@Nullable Rejection refusal) {
        Consumer<@Nullable Rejection> done = waiting;
        waiting = null;
        if (done != null) {
            done.accept(refusal);
        }
    }

    @Override
    public void onEnd(Session session, Status status, long retryAfterMs) {
        endStream();
        // First, because a caller that gets the refusal closes the watch.
        stream.reopenLater(session, retryAfterMs);
        if (!UnaryCall.isTemporary(status)) {
            RosterException refusal = UnaryCall.exception(operation(), status);
            if (waiting == null) {
                log.warn("{}; trying again", refusal.getMessage());
            }
            endWaiting(new Rejection(refusal, retryAfterMs));
        }
    }

    /** Also when the session has ended; the next one continues. */
    void endStream() {
        large.clear();
        isFetching = false;
        isResyncing = false;
        isComplete = false;
        stream.end();
    }

    /** See {@link WatchStream#close}. */
    CompletableFuture<Void> close() {
        mailbox.discard();
        return stream.close();
    }
}
