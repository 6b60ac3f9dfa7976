// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What the gRPC port serves.
 *
 * @param all the services of all protocols
 * @param connections called for each connection that begins and ends, on the loop that owns it
 * @param isServing whether the server can handle calls; called on event loops, must not block
 * @param gate gets each call before its caller is authenticated
 */
public record GrpcServices(
        List<ProtectedService> all,
        List<ServerTransportFilter> connections,
        BooleanSupplier isServing,
        ServerInterceptor gate) {}
