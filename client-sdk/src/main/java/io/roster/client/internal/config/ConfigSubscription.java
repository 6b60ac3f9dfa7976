// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.grpc.Status;
import io.roster.client.Config;
import io.roster.client.ConfigListener;
import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscription of a client to one configuration: a stream of the server, which is opened again when it breaks, and the
 * listeners. Loop only.
 */
final class ConfigSubscription {
    private static final Logger log = LoggerFactory.getLogger(ConfigSubscription.class);

    /** The content of a long configuration must be requested. */
    private static final long GET_TIMEOUT_MS = 10_000;

    private final EventLoop loop;
    private final ConfigName name;
    private final Map<String, String> labels;
    private final Backoff backoff;
    private final List<ConfigMailbox> mailboxes = new ArrayList<>();
    private final List<Consumer<@Nullable RosterException>> waiting = new ArrayList<>();

    private boolean isKnown;

    /** The latest content; empty if there is none, or before it is known. */
    private Optional<Config> latest = Optional.empty();

    /** The client has all changes until this revision. */
    private long revision;

    private @Nullable Runnable stream;
    /** The number of the present stream. Events of earlier ones are ignored. */
    private int number;

    private int attempt;
    private EventLoop.@Nullable Timer retry;

    ConfigSubscription(EventLoop loop, ConfigName name, Map<String, String> labels, Backoff backoff) {
        this.loop = loop;
        this.name = name;
        this.labels = labels;
        this.backoff = backoff;
    }

    /** Adds a listener; returns false if there is an equal one. */
    boolean add(ConfigMailbox mailbox) {
        if (mailboxes.stream().anyMatch(other -> other.listener().equals(mailbox.listener()))) {
            return false;
        }
        mailboxes.add(mailbox);
        if (isKnown) {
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
    }

    boolean hasListeners() {
        return !mailboxes.isEmpty();
    }

    /** Calls a function when the first content is known, with null, or when the server refuses the subscription. */
    void whenKnown(Consumer<@Nullable RosterException> done) {
        if (isKnown) {
            done.accept(null);
        } else {
            waiting.add(done);
        }
    }

    /** Continues on a session. */
    void open(Session session) {
        endStream();
        int opened = number;
        WatchConfigsRequest request = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigSelector.newBuilder()
                        .setNamespace(String.valueOf(name.namespace()))
                        .setGroup(name.group())
                        .setDataId(name.dataId()))
                .setAfterRevision(revision)
                .setProcess(session.hello().getProcess())
                .putAllLabels(labels)
                .setClientIp(session.hello().getClientIp())
                .build();
        stream = session.stream(
                ConfigGrpc.getWatchMethod(),
                request,
                event -> {
                    if (opened == number) {
                        onEvent(session, event);
                    }
                },
                status -> {
                    if (opened == number) {
                        onEnd(session, status);
                    }
                });
    }

    private void onEvent(Session session, ConfigEvent event) {
        attempt = 0;
        Configuration config = event.getConfig();
        if (!event.hasConfig()) {
            if (!isKnown) {
                publish(Optional.empty());
            }
        } else if (config.getRemoved()) {
            publish(Optional.empty());
        } else if (config.hasContent()) {
            publish(Optional.of(ConfigMessages.config(config)));
        } else {
            get(session);
            return;
        }
        revision = Math.max(revision, event.getRevision());
    }

    /** Requests a content that is too long for an event. */
    private void get(Session session) {
        int opened = number;
        session.call(
                ConfigGrpc.getGetMethod(),
                GetConfigRequest.newBuilder()
                        .setKey(ConfigMessages.key(name))
                        .putAllLabels(labels)
                        .setClientIp(session.hello().getClientIp())
                        .build(),
                GET_TIMEOUT_MS,
                found -> {
                    if (opened == number) {
                        revision = Math.max(revision, found.getRevision());
                        publish(Optional.of(ConfigMessages.config(found)));
                    }
                },
                status -> {
                    // The configuration was removed before this request. The next event reports that.
                    if (opened == number && status.getCode() != Status.Code.NOT_FOUND) {
                        onEnd(session, status);
                    }
                });
    }

    private void publish(Optional<Config> config) {
        isKnown = true;
        latest = config;
        mailboxes.forEach(mailbox -> mailbox.put(config));
        endWaiting(null);
    }

    private void endWaiting(@Nullable RosterException refusal) {
        List<Consumer<@Nullable RosterException>> ended = List.copyOf(waiting);
        waiting.clear();
        ended.forEach(done -> done.accept(refusal));
    }

    private void onEnd(Session session, Status status) {
        endStream();
        if (!UnaryCall.isTemporary(status)) {
            RosterException refusal = UnaryCall.exception("subscribe to the configuration " + name, status);
            log.warn("{}; trying again", refusal.getMessage());
            endWaiting(refusal);
        }
        if (hasListeners()) {
            retry = loop.schedule(backoff.delayMs(attempt++), () -> open(session));
        }
    }

    /** The session has ended; the next one continues. */
    void onLost() {
        endStream();
    }

    private void endStream() {
        number++;
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        if (stream != null) {
            stream.run();
            stream = null;
        }
    }

    /** Ends the subscription; its listeners receive no more events. */
    void close() {
        endStream();
        mailboxes.forEach(ConfigMailbox::close);
        mailboxes.clear();
    }
}
