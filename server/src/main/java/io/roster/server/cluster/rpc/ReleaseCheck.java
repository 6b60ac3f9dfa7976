// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.base.Throwables;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.server.cluster.member.OldRelease;
import io.roster.server.storage.format.FormatVersions;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Keeps members of an {@link OldRelease} out. Their calls look like those of newer ones, and only the status of a member's Raft
 * log has its format version. So a member is accepted until it has reported an old one; its open calls end then.
 * {@link GrpcTransport} asks for the status, and stops the calls in the other direction. Thread: any.
 */
final class ReleaseCheck implements ServerInterceptor {

    /** Release 0.2 reports no format version, and its calls do not name their caller. */
    private static final int NO_VERSION = 0;

    /** What the running members have reported last. */
    private final Map<String, Integer> versions = new ConcurrentSkipListMap<>();

    void onVersion(String member, int version) {
        versions.put(member, version);
    }

    /** A member that is down may return with another release. A slow one stays what it was. */
    void onFailure(String member, Throwable failure) {
        if (Throwables.getCausalChain(failure).stream().anyMatch(ConnectException.class::isInstance)) {
            versions.remove(member);
        }
    }

    boolean isKnown(String member) {
        return versions.containsKey(member);
    }

    boolean isRejected(String member) {
        return versions.getOrDefault(member, FormatVersions.OLDEST_MEMBER) < FormatVersions.OLDEST_MEMBER;
    }

    /** Whether this server and the members that are known to be upgraded are a majority of so many. */
    boolean hasUpgradedMajority(int size) {
        return versions.size() - notUpgraded() + 1 > size / 2;
    }

    private long notUpgraded() {
        return versions.values().stream()
                .filter(version -> version < FormatVersions.KNOWN.newest())
                .count();
    }

    /**
     * Stops the start of a server that would split a cluster with an old release. One forgotten old server does not keep the
     * upgraded ones from starting.
     *
     * @param size the number of members
     */
    void checkStart(int size) throws IOException {
        Optional<String> old =
                versions.keySet().stream().filter(this::isRejected).findFirst();
        if (old.isPresent() && size - notUpgraded() <= size / 2) {
            throw new IOException(OldRelease.rejection(old.get()));
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String caller = CallerAddresses.name(headers);
        boolean isOfLog =
                DurableLogGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
        CheckedCall<Q, A> checked = new CheckedCall<>(
                call,
                () -> caller.isEmpty() && isOfLog
                        ? memberWithoutName()
                        : Optional.of(caller).filter(this::isRejected));
        return checked.endIfRejected() ? new ServerCall.Listener<>() {} : next.startCall(checked, headers);
    }

    /** Later releases name no caller only until their own port is open, and repeat such calls. */
    private Optional<String> memberWithoutName() {
        return versions.entrySet().stream()
                .filter(each -> each.getValue() == NO_VERSION)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Ends instead of sending a message to a rejected member. */
    private static final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Supplier<Optional<String>> rejectedCaller;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        CheckedCall(ServerCall<Q, A> call, Supplier<Optional<String>> rejectedCaller) {
            super(call);
            this.rejectedCaller = rejectedCaller;
        }

        /** Returns whether the call has ended. */
        boolean endIfRejected() {
            rejectedCaller
                    .get()
                    .ifPresent(member -> close(
                            Status.FAILED_PRECONDITION.withDescription(OldRelease.rejection(member)), new Metadata()));
            return isClosed.get();
        }

        @Override
        public void sendMessage(A message) {
            if (!endIfRejected()) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (isClosed.compareAndSet(false, true)) {
                super.close(status, trailers);
            }
        }
    }
}
