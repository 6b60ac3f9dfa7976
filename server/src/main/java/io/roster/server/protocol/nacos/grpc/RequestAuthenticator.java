// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.Attributes;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import io.roster.server.transport.grpc.CallerAttributes;

/**
 * Authenticates the caller of a request: by the token among the request's headers, where Nacos clients put it, else by
 * the credentials of the call. Thread: any.
 */
final class RequestAuthenticator {

    private final AccessControl access;

    RequestAuthenticator(AccessControl access) {
        this.access = access;
    }

    /**
     * The caller of a request.
     *
     * @throws RegistryException UNAUTHENTICATED if the token is not valid
     */
    Caller caller(Attributes call, InboundPayload request) {
        NacosConnection connection = NacosConnection.of(call);
        if (!access.isOn()) {
            return connection.anonymous();
        }
        String token = request.accessToken();
        if (token.isEmpty()) {
            return CallerAttributes.of(access, call);
        }
        String from = connection.peer().address();
        try {
            return access.caller(access.authenticateToken(token), from);
        } catch (RegistryException refusal) {
            access.auditUnknownCredentials(from, request.type(), refusal);
            throw refusal;
        }
    }
}
