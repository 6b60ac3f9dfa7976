// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.Instance;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Heartbeat;
import io.roster.proto.v1.Reply;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one heartbeat for all registrations of a client, in the interval of the server or, if shorter, of the instance with the
 * shortest. At most one heartbeat is unanswered. Loop only.
 */
public final class Heartbeats {
    private static final Logger log = LoggerFactory.getLogger(Heartbeats.class);

    /** The server reads this metadata too: the milliseconds between the heartbeats of an instance. */
    private static final String INTERVAL_KEY = "preserved.heart.beat.interval";

    /** The milliseconds without a heartbeat after which the instance is unhealthy, or removed. */
    private static final List<String> TIMEOUT_KEYS =
            List.of("preserved.heart.beat.timeout", "preserved.ip.delete.timeout");

    private static final long DEFAULT_INTERVAL_MS = 5_000;
    private static final long MIN_INTERVAL_MS = 100;

    private final EventLoop loop;
    private final Registrations registrations;
    private final String namespace;
    private @Nullable Session session;
    private EventLoop.@Nullable Timer next;
    private long intervalMs;
    private boolean isUnanswered;

    /**
     * @param namespace the namespace of services for which the server names none
     */
    public Heartbeats(EventLoop loop, Registrations registrations, String namespace) {
        this.loop = loop;
        this.registrations = registrations;
        this.namespace = namespace;
        registrations.onAdded(this::shortenInterval);
    }

    /** Sends heartbeats on a new session. */
    public void start(Session ready) {
        onLost();
        session = ready;
        isUnanswered = false;
        intervalMs = shortest(registrations.desired(), serverIntervalMs(ready));
        scheduleNext(ready);
    }

    public void onLost() {
        session = null;
        if (next != null) {
            next.cancel();
            next = null;
        }
    }

    /** A new instance may need a heartbeat before the next one is due. */
    private void shortenInterval(Collection<Instance> added) {
        long shortestMs = shortest(added, intervalMs);
        if (session != null && next != null && shortestMs < intervalMs) {
            next.cancel();
            intervalMs = shortestMs;
            scheduleNext(session);
        }
    }

    private void scheduleNext(Session ready) {
        next = loop.schedule(intervalMs, () -> beat(ready));
    }

    private void beat(Session ready) {
        intervalMs = shortest(registrations.desired(), serverIntervalMs(ready));
        scheduleNext(ready);
        if (registrations.desiredCount() > 0 && !isUnanswered) {
            isUnanswered = true;
            ready.send(ClientMessage.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()), this::onReply);
        }
    }

    private void onReply(Reply reply) {
        isUnanswered = false;
        if (reply.getCode() == Reply.Code.CODE_NOT_FOUND) {
            registrations.onForgotten(reply.getNotRegisteredList().stream()
                    .map(ref -> new Registration.Id(
                            ProtoMapper.service(ref.getService(), namespace), ProtoMapper.key(ref.getInstance())))
                    .toList());
        } else if (reply.getCode() != Reply.Code.CODE_OK) {
            log.warn("the server rejected a heartbeat: {}", ProtoMapper.text(reply));
        }
    }

    private static long serverIntervalMs(Session ready) {
        long requestedMs = ready.welcome().getHeartbeatIntervalMs();
        return requestedMs > 0 ? requestedMs : DEFAULT_INTERVAL_MS;
    }

    private static long shortest(Collection<Instance> instances, long defaultMs) {
        long shortestMs = defaultMs;
        for (Instance instance : instances) {
            shortestMs = Math.min(shortestMs, intervalMs(instance, defaultMs));
        }
        return Math.max(shortestMs, MIN_INTERVAL_MS);
    }

    /** As the server computes it: an instance must not time out between two heartbeats. */
    private static long intervalMs(Instance instance, long defaultMs) {
        long ownMs = milliseconds(instance, INTERVAL_KEY, defaultMs);
        for (String key : TIMEOUT_KEYS) {
            long timeoutMs = milliseconds(instance, key, Long.MAX_VALUE);
            ownMs = timeoutMs <= ownMs ? timeoutMs / 3 : ownMs;
        }
        return ownMs;
    }

    private static long milliseconds(Instance instance, String key, long defaultMs) {
        String text = instance.metadata().get(key);
        try {
            long value = text == null ? 0 : Long.parseLong(text);
            return value > 0 ? value : defaultMs;
        } catch (NumberFormatException e) {
            // The server has accepted the registration, so it uses its own value.
            return defaultMs;
        }
    }
}
