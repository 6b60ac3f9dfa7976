// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.SubscriberProgress;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.outcome.RegistryException;

/** The calls of the Operator service about the way of a change to the subscribers. Thread: any. */
public final class PropagationCalls {

    private PropagationCalls() {}

    /** Adds the calls. The epoch identifies this run of the server. */
    public static void addTo(
            UnaryMethods methods, PropagationOperations operations, long epoch, NativeDecoder decoder) {
        methods.later(
                OperatorGrpc.getGetPropagationMethod(),
                (request, caller) -> operations
                        .get(caller, decoder.service(request.getService()))
                        .thenApply(PropagationCalls::message));
        methods.later(OperatorGrpc.getWaitForPropagationMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            if (request.getEpoch() != 0 && request.getEpoch() != epoch) {
                throw RegistryException.precondition("epoch: " + Long.toUnsignedString(request.getEpoch())
                        + " (expected: " + epoch + "; the server has restarted since)");
            }
            if (request.getRevision() < 0) {
                throw RegistryException.invalid(
                        "revision", Long.toUnsignedString(request.getRevision()), "a revision of the service");
            }
            return operations
                    .await(
                            caller,
                            service,
                            request.getRevision(),
                            PropagationOperations.timeoutMs(request.getTimeoutMs()))
                    .thenApply(PropagationCalls::message);
        });
    }

    static Propagation message(PropagationReport report) {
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
                .setState(SubscriberProgress.State.valueOf("STATE_" + progress.state()))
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
