// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.PublishConfigRequest;
import java.util.Set;

/**
 * Which unary calls of the native protocol need current data. A change
 * needs it unless it is listed here, because it may find that there is nothing to do. A read needs it only if it is a
 * comparison or asks for it. Other reads of configurations prefer it. Stateless; thread: any.
 */
final class CallConsistency {

    /** Services and calls that work without a quorum, or leave every decision to the Raft log. */
    private static final Set<String> WITHOUT_READ_INDEX = Set.of(
            // What applications do.
            "roster.v1.Auth",
            "roster.v1.Registry",
            "roster.v1.Config/Acknowledge",
            // These use no durable data.
            "roster.v1.Operator/EndStartupGrace",
            "roster.v1.Operator/ResolveHeldRemovals",
            "roster.v1.Operator/SetLogLevel",
            "roster.v1.Secrets/Seal",
            "roster.v1.Secrets/ResealValue",
            "roster.v1.Move/ExpectClients",
            "roster.v1.Move/StopSending",
            "roster.v1.Move/ReportPairing",
            // These repair a cluster, and have checks of their own.
            "roster.v1.Operator/AddMember",
            "roster.v1.Operator/RemoveMember",
            "roster.v1.Operator/ForgetMember",
            "roster.v1.Operator/TransferLeader");

    /** Reads whose result says that a change is safe. */
    private static final Set<String> COMPARISONS =
            Set.of("roster.v1.Drains/Rehearse", "roster.v1.Secrets/GetSecretsStatus");

    private CallConsistency() {}

    /** Whether a request must wait until this server is current. */
    static boolean needsCurrentData(MethodDescriptor<?, ?> method, Object request) {
        if (request instanceof PublishConfigRequest publication) {
            // A gray version takes attributes from the stable one. The log decides all about any other publication.
            return publication.getCheckOnly() || !publication.getGray().isEmpty();
        }
        if (request instanceof FinishMoveRequest finish) {
            // A forced end compares nothing, and the Raft log does not hold the plan.
            return !finish.getForce();
        }
        if (WITHOUT_READ_INDEX.contains(method.getServiceName())
                || WITHOUT_READ_INDEX.contains(method.getFullMethodName())) {
            return false;
        }
        return !method.isSafe() || COMPARISONS.contains(method.getFullMethodName()) || isLinearizable(request);
    }

    /** Whether a call waits briefly until this server is current, and is marked as stale if that takes longer. */
    static boolean prefersCurrentData(MethodDescriptor<?, ?> method) {
        return method.isSafe() && ConfigGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    private static boolean isLinearizable(Object request) {
        if (!(request instanceof Message message)) {
            return false;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("linearizable");
        return field != null && message.hasField(field);
    }
}
