// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.SubscriberProgress;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.OverrideView;
import io.roster.server.operator.PropagationOperations;
import io.roster.server.operator.PropagationReport;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.NativeEncoder;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;

/** The calls of the Operator service about the way of a change to the subscribers. Thread: any. */
final class PropagationCalls {

    private static final long DEFAULT_TIMEOUT_MS = 10_000;

    private final PropagationOperations operations;
    private final long epoch;
    private final NativeDecoder decoder;

    /**
     * @param epoch identifies this run of the server
     */
    PropagationCalls(PropagationOperations operations, long epoch, NativeDecoder decoder) {
        this.operations = operations;
        this.epoch = epoch;
        this.decoder = decoder;
    }

    void get(GetPropagationRequest request, StreamObserver<Propagation> call, Caller caller) {
        ServiceName service = decoder.service(request.getService(), ServiceName.DEFAULT_NAMESPACE);
        UnaryReplies.answerWhen(call, operations.get(caller, service), PropagationCalls::message);
    }

    void await(WaitForPropagationRequest request, StreamObserver<Propagation> call, Caller caller) {
        ServiceName service = decoder.service(request.getService(), ServiceName.DEFAULT_NAMESPACE);
        if (request.getEpoch() != 0 && request.getEpoch() != epoch) {
            throw RegistryException.of(
                    RegistryException.Code.FAILED_PRECONDITION,
                    "epoch: " + Long.toUnsignedString(request.getEpoch()) + " (expected: " + epoch
                            + "; the server has restarted since)");
        }
        if (request.getRevision() < 0) {
            throw RegistryException.invalid(
                    "revision", Long.toUnsignedString(request.getRevision()), "a revision of the service");
        }
        UnaryReplies.answerWhen(
                call,
                operations.await(caller, service, request.getRevision(), timeoutMs(request.getTimeoutMs())),
                PropagationCalls::message);
    }

    void drain(DrainRequest request, StreamObserver<DrainResponse> call, Caller caller) {
        ServiceName service = decoder.service(request.getService(), ServiceName.DEFAULT_NAMESPACE);
        operations.authorizeDrain(caller, service);
        InstanceKey instance = UnaryReplies.within("instance", () -> decoder.key(request.getInstance()));
        UnaryReplies.answerWhen(
                call,
                operations.drain(caller, service, instance, request.getKeepListed(), timeoutMs(request.getTimeoutMs())),
                drained -> DrainResponse.newBuilder()
                        .setOverride(OperatorEncoder.override(new OverrideView(service, instance, drained.override())))
                        .setPropagation(message(drained.report()))
                        .build());
    }

    private static long timeoutMs(long requested) {
        if (requested < 0 || requested > PropagationOperations.MAX_TIMEOUT_MS) {
            throw RegistryException.invalid("timeout_ms", requested, "1 to " + PropagationOperations.MAX_TIMEOUT_MS);
        }
        return requested == 0 ? DEFAULT_TIMEOUT_MS : requested;
    }

    private static Propagation message(PropagationReport report) {
        ServiceSnapshot current = report.current();
        Propagation.Builder message = Propagation.newBuilder()
                .setService(NativeEncoder.ref(current.service()))
                .setEpoch(current.epoch())
                .setRevision(current.revision())
                .setPublishedAtMs(current.publishedAtMs())
                .setComplete(report.subscribers().isComplete())
                .setProblem(report.subscribers().problem())
                .setSubscribers(report.subscribers().subscribers())
                .setBehind(report.subscribers().behind());
        report.subscribers().progress().forEach(each -> message.addProgress(progress(each)));
        return message.build();
    }

    private static SubscriberProgress progress(io.roster.server.push.SubscriberProgress progress) {
        return SubscriberProgress.newBuilder()
                .setState(
                        switch (progress.state()) {
                            case CONFIRMED -> SubscriberProgress.State.STATE_CONFIRMED;
                            case SENT -> SubscriberProgress.State.STATE_SENT;
                            case UNCONFIRMED -> SubscriberProgress.State.STATE_UNCONFIRMED;
                            case SLOW -> SubscriberProgress.State.STATE_SLOW;
                            case STARTUP_GRACE -> SubscriberProgress.State.STATE_STARTUP_GRACE;
                            case DISCONNECTED -> SubscriberProgress.State.STATE_DISCONNECTED;
                        })
                .setClientId(progress.clientId())
                .setAddress(progress.address())
                .setApp(progress.app())
                .setView(NativeEncoder.view(progress.view()))
                .setSentRevision(progress.sentRevision())
                .setBehindMs(progress.behindMs())
                .setServer(progress.server())
                .build();
    }
}
