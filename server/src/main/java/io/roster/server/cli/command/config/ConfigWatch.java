// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.cli.command.common.Connection;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One Watch call for one configuration; it ends with its connection. Unread events are merged into one, under this
 * object's lock. Thread: any.
 */
final class ConfigWatch implements StreamObserver<ConfigEvent> {

    private static final long REPORT_TIMEOUT_S = 5;

    private final ConfigGrpc.ConfigBlockingStub calls;
    private final ConfigKey key;
    private final GetConfigRequest request;
    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private @Nullable ConfigEvent unread;
    private @Nullable Status end;

    ConfigWatch(Connection server, GetConfigRequest request) {
        this.calls = ConfigGrpc.newBlockingStub(server.streams().getChannel());
        this.key = request.getKey();
        this.request = request;
    }

    /**
     * @param reports whether the server may wait for a {@link #report} on each version
     * @param rejectsSealed whether the target cannot use ciphertext
     */
    void start(long afterRevision, long deliveredRevision, boolean reports, boolean rejectsSealed) {
        ConfigGrpc.newStub(calls.getChannel())
                .watch(
                        WatchConfigsRequest.newBuilder()
                                .addSelectors(ConfigSelector.newBuilder()
                                        .setNamespace(key.getNamespace())
                                        .setGroup(key.getGroup())
                                        .setDataId(key.getDataId()))
                                .setAfterRevision(afterRevision)
                                .setResyncRevision(deliveredRevision)
                                .setProcess(request.getProcess())
                                .setDecrypt(request.getDecrypt())
                                .setRejectsSealed(rejectsSealed)
                                .setHandlesOutdatedLogin(true)
                                .setWatchId(reports ? id : 0)
                                .build(),
                        this);
    }

    /**
     * What has come since the last call; null if nothing comes in time.
     *
     * @throws StatusRuntimeException if the watch has ended
     */
    synchronized @Nullable ConfigEvent poll(long timeoutMs) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (unread == null && end == null && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        if (unread == null && end != null) {
            throw end.asRuntimeException();
        }
        ConfigEvent event = unread;
        unread = null;
        return event;
    }

    /** Whether an event is about a version, which the server may have failed to decrypt. */
    static boolean hasVersion(ConfigEvent event) {
        return event.hasConfig() || event.hasFailure();
    }

    /** One event with the effect of two. */
    static ConfigEvent merged(ConfigEvent earlier, ConfigEvent later) {
        return hasVersion(later) || !hasVersion(earlier)
                ? later
                : earlier.toBuilder().setRevision(later.getRevision()).build();
    }

    /** The version for this watch with its content, which events omit if it is large. Null if there is none. */
    @Nullable
    Configuration read() {
        try {
            return calls.withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS)
                    .get(request);
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return null;
            }
            throw failure;
        }
    }

    /** Returns false if the report should be repeated. */
    boolean report(AcknowledgeConfigRequest.Builder report) {
        try {
            calls.withDeadlineAfter(REPORT_TIMEOUT_S, TimeUnit.SECONDS)
                    .acknowledge(report.setWatchId(id).setKey(key).build());
            return true;
        } catch (StatusRuntimeException failure) {
            return false;
        }
    }

    @Override
    public synchronized void onNext(ConfigEvent event) {
        unread = unread == null ? event : merged(unread, event);
        notifyAll();
    }

    @Override
    public synchronized void onError(Throwable failure) {
        end = Status.fromThrowable(failure);
        notifyAll();
    }

    @Override
    public void onCompleted() {
        onError(Status.UNAVAILABLE.withDescription("the server ended the watch").asRuntimeException());
    }
}
