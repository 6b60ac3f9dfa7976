// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.Invocation;
import java.util.Optional;

/**
 * Warns if a change has taken the last healthy instance of a service out of traffic. Create it before the change. It
 * reads the service again afterwards, so it also notices two commands that drain the last two. Used by one thread.
 */
final class LastInstanceWarning {

    private final Connection server;
    private final ServiceRef service;
    private final Optional<ServiceSummary> before;

    LastInstanceWarning(Connection server, ServiceRef service) {
        this.server = server;
        this.service = service;
        this.before = Hints.read(server.registry(), this::summary);
    }

    /** @param fallback the namespace whose instances consumers get instead, or empty */
    static String text(ServiceRef service, String fallback) {
        return ServiceArgument.label(service) + " has no healthy instance left in traffic, so "
                + (fallback.isEmpty()
                        ? "calls to it may fail"
                        : "consumers get the instances of namespace " + fallback);
    }

    /** Call it after the change. */
    void check(Invocation invocation) {
        if (before.isEmpty() || takingCalls(before.get()) == 0) {
            return;
        }
        boolean hadOwn = before.get().getInheritedFrom().isEmpty();
        Hints.read(server.registry(), this::summary).ifPresent(after -> {
            if (takingCalls(after) == 0) {
                invocation.warn(text(service, ""));
            } else if (takingCalls(after) == after.getSilentSiteInstances()) {
                invocation.warn(ServiceArgument.label(service)
                        + " has only instances of a silent site left in traffic, so calls to it may fail");
            } else if (hadOwn && !after.getInheritedFrom().isEmpty()) {
                invocation.warn(text(service, after.getInheritedFrom()));
            }
        });
    }

    private ServiceSummary summary(RegistryGrpc.RegistryBlockingStub registry) {
        try {
            return registry.getService(
                    GetServiceRequest.newBuilder().setService(service).build());
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw failure;
            }
            return ServiceSummary.getDefaultInstance();
        }
    }

    private static int takingCalls(ServiceSummary summary) {
        return summary.getHealthyInstances() - summary.getZeroWeightInstances();
    }
}
