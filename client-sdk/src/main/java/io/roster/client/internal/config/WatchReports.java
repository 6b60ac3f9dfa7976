// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.grpc.Status;
import io.roster.client.ConfigName;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigGrpc;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each version of one watch as applied or rejected. The last report wins there, so only one is under way at a
 * time. Loop only.
 */
final class WatchReports {
    private static final Logger log = LoggerFactory.getLogger(WatchReports.class);

    private static final long TIMEOUT_MS = 10_000;

    private final EventLoop loop;
    private final Session session;
    private final Backoff backoff;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private AcknowledgeConfigRequest desired;
    private AcknowledgeConfigRequest confirmed;
    private boolean isSending;
    private int failures;
    private EventLoop.@Nullable Timer retry;

    WatchReports(EventLoop loop, Session session, ConfigName name, Backoff backoff) {
        this.loop = loop;
        this.session = session;
        this.backoff = backoff;
        // The lower half of a random UUID is never 0.
        desired = AcknowledgeConfigRequest.newBuilder()
                .setWatchId(UUID.randomUUID().getLeastSignificantBits())
                .setKey(ConfigMessages.key(name))
                .build();
        confirmed = desired;
    }

    long watchId() {
        return desired.getWatchId();
    }

    void report(long revision, Outcome outcome) {
        desired = desired.toBuilder()
                .setRevision(revision)
                .setError(outcome.error())
                .clearRestartProperties()
                .addAllRestartProperties(outcome.unused().needRestart())
                .setRestartInherited(outcome.unused().isRestartInherited())
                .clearOverriddenProperties()
                .putAllOverriddenProperties(outcome.unused().overridden())
                .build();
        send();
    }

    /** Reports that the watch ends on purpose. Completes when the server knows that, or after a short time. */
    CompletableFuture<Void> leave() {
        desired = desired.toBuilder().setLeaving(true).build();
        EventLoop.Timer timeout = loop.schedule(Session.LEAVE_TIMEOUT_MS, this::end);
        send();
        return ended.thenRun(timeout::cancel);
    }

    /** Sends nothing more. */
    void end() {
        cancelRetry();
        ended.complete(null);
    }

    private void send() {
        if (isSending || ended.isDone() || desired.equals(confirmed)) {
            return;
        }
        cancelRetry();
        isSending = true;
        AcknowledgeConfigRequest sent = desired;
        session.call(
                ConfigGrpc.getAcknowledgeMethod(),
                sent,
                TIMEOUT_MS,
                response -> onConfirmed(sent),
                (status, retryAfterMs) -> onFailure(sent, status));
    }

    private void onConfirmed(AcknowledgeConfigRequest sent) {
        isSending = false;
        failures = 0;
        confirmed = sent;
        if (sent.getLeaving()) {
            end();
        } else {
            send();
        }
    }

    private void onFailure(AcknowledgeConfigRequest sent, Status status) {
        log.debug(
                "cannot report to the server whether {} was applied: {}",
                sent.getKey().getDataId(),
                status);
        if (status.getCode() == Status.Code.NOT_FOUND) {
            // The watch has ended.
            onConfirmed(sent);
        } else if (!ended.isDone()) {
            isSending = false;
            retry = loop.schedule(backoff.delayMs(failures++), this::send);
        }
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel();
        }
    }
}
