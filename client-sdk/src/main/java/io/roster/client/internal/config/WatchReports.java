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
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each version of one watch as applied or rejected. The last report wins there, so only one request is under
 * way at a time. Loop only.
 */
final class WatchReports {
    private static final Logger log = LoggerFactory.getLogger(WatchReports.class);

    private static final long TIMEOUT_MS = 10_000;

    /** The server's limit. */
    private static final int MAX_ALSO_APPLIED = 250;

    private final EventLoop loop;
    private final Session session;
    private final Backoff backoff;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final long watchId;

    /** The last report about each configuration, until it is sent. Bounded by those that the watch has received. */
    private final Map<ConfigKey, AcknowledgeConfigRequest> unsent = new LinkedHashMap<>();

    /** The last report of all. For a prefix, it is null at first, because a report must name a configuration. */
    private @Nullable AcknowledgeConfigRequest last;

    /** Whether the server takes several reports in one request, as far as is known. */
    private boolean takesSeveral = true;

    private boolean isLeaving;
    private boolean isSending;
    private int failures;
    private EventLoop.@Nullable Timer retry;

    WatchReports(EventLoop loop, Session session, ConfigSelector selector, Backoff backoff) {
        this.loop = loop;
        this.session = session;
        this.backoff = backoff;
        // The lower half of a random UUID is never 0.
        watchId = UUID.randomUUID().getLeastSignificantBits();
        if (!selector.getPrefix()) {
            ConfigName name = new ConfigName(selector.getNamespace(), selector.getGroup(), selector.getDataId());
            last = request(name, 0, Outcome.APPLIED);
        }
    }

    long watchId() {
        return watchId;
    }

    void report(ConfigName name, long revision, Outcome outcome) {
        AcknowledgeConfigRequest next = request(name, revision, outcome);
        if (!isLeaving && !Objects.equals(next, last)) {
            enqueue(next);
        }
    }

    /** Reports that the watch ends on purpose. Completes when the server knows that, or after a short time. */
    CompletableFuture<Void> leave() {
        isLeaving = true;
        EventLoop.Timer timeout = loop.schedule(Session.LEAVE_TIMEOUT_MS, this::end);
        unsent.clear();
        if (last == null) {
            end();
        } else {
            enqueue(last.toBuilder().setLeaving(true).build());
        }
        return ended.thenRun(timeout::cancel);
    }

    /** Sends nothing more. */
    void end() {
        cancelRetry();
        ended.complete(null);
    }

    private AcknowledgeConfigRequest request(ConfigName name, long revision, Outcome outcome) {
        return AcknowledgeConfigRequest.newBuilder()
                .setWatchId(watchId)
                .setKey(ConfigMessages.key(name))
                .setRevision(revision)
                .setError(outcome.error())
                .addAllRestartProperties(outcome.unused().needRestart())
                .setRestartInherited(outcome.unused().isRestartInherited())
                .putAllOverriddenProperties(outcome.unused().overridden())
                .build();
    }

    private void enqueue(AcknowledgeConfigRequest report) {
        last = report;
        unsent.put(report.getKey(), report);
        send();
    }

    private void send() {
        if (isSending || ended.isDone() || unsent.isEmpty()) {
            return;
        }
        cancelRetry();
        isSending = true;
        List<AcknowledgeConfigRequest> sent = takeUnsent();
        AcknowledgeConfigRequest.Builder request = sent.get(0).toBuilder();
        sent.stream()
                .skip(1)
                .forEach(each -> request.putAlsoApplied(each.getKey().getDataId(), each.getRevision()));
        session.call(
                ConfigGrpc.getAcknowledgeMethod(),
                request.build(),
                TIMEOUT_MS,
                response -> {
                    if (sent.size() > 1 && !response.getTookAlsoApplied()) {
                        takesSeveral = false;
                        putBack(sent.subList(1, sent.size()));
                    }
                    onConfirmed(sent.get(0));
                },
                (status, retryAfterMs) -> onFailure(sent, status));
    }

    /** The oldest report, and those after it that only say "applied". */
    private List<AcknowledgeConfigRequest> takeUnsent() {
        List<AcknowledgeConfigRequest> taken = new ArrayList<>();
        for (AcknowledgeConfigRequest each : unsent.values()) {
            if (!taken.isEmpty() && !(takesSeveral && taken.size() <= MAX_ALSO_APPLIED && isOnlyApplied(each))) {
                break;
            }
            taken.add(each);
        }
        taken.forEach(each -> unsent.remove(each.getKey()));
        return taken;
    }

    private boolean isOnlyApplied(AcknowledgeConfigRequest report) {
        return report.equals(request(ConfigMessages.name(report.getKey()), report.getRevision(), Outcome.APPLIED));
    }

    /** A newer report about a configuration wins. */
    private void putBack(List<AcknowledgeConfigRequest> reports) {
        reports.forEach(each -> unsent.putIfAbsent(each.getKey(), each));
    }

    private void onConfirmed(AcknowledgeConfigRequest sent) {
        isSending = false;
        failures = 0;
        if (sent.getLeaving()) {
            end();
        } else {
            send();
        }
    }

    private void onFailure(List<AcknowledgeConfigRequest> sent, Status status) {
        log.debug(
                "cannot report to the server whether {} was applied: {}",
                sent.get(0).getKey().getDataId(),
                status);
        if (status.getCode() == Status.Code.NOT_FOUND) {
            // The watch has ended.
            onConfirmed(sent.get(0));
        } else if (!ended.isDone()) {
            isSending = false;
            putBack(sent);
            retry = loop.schedule(backoff.delayMs(failures++), this::send);
        }
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel();
        }
    }
}
