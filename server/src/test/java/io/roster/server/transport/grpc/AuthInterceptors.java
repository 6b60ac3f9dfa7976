// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.roster.server.security.AccessControl;

/** Adds the authentication of the gRPC port to the services of a test server. */
public final class AuthInterceptors {

    private AuthInterceptors() {}

    public static ServerServiceDefinition before(ProtectedService service, AccessControl access) {
        return access.isOn()
                ? ServerInterceptors.intercept(service.definition(), new AuthInterceptor(access, service))
                : service.definition();
    }
}
