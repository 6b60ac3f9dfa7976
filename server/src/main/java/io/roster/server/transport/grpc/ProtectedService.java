// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.roster.server.security.principal.Permission;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A gRPC service and the permission that every call to it needs.
 *
 * @param ofOpenStreams the full names of methods that only report to a stream of the same user. As that stream outlives
 *     its login, they accept an outdated login token.
 * @param ofClients the full names of the methods for applications. The anonymous grants count only for these.
 */
public record ProtectedService(
        ServerServiceDefinition definition, Permission permission, Set<String> ofOpenStreams, Set<String> ofClients) {

    public ProtectedService(ServerServiceDefinition definition, Permission permission) {
        this(definition, permission, Set.of(), Set.of());
    }

    /** The same service with these methods for applications. */
    public ProtectedService forClients(MethodDescriptor<?, ?>... methods) {
        return new ProtectedService(
                definition,
                permission,
                ofOpenStreams,
                Stream.of(methods).map(MethodDescriptor::getFullMethodName).collect(Collectors.toUnmodifiableSet()));
    }
}
