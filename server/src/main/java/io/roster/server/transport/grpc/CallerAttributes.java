// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** Finds the authenticated caller in the attributes of a gRPC call. Thread: any. */
public final class CallerAttributes {

    static final Attributes.Key<Principal> PRINCIPAL = Attributes.Key.create("principal");

    /** Only streams have it. */
    static final Attributes.Key<AccessControl> ACCESS = Attributes.Key.create("access");

    private CallerAttributes() {}

    /** Adds a stream to the {@link OpenCalls}, if its caller has a credential. */
    static OpenCalls.Entry endWhenRevoked(Attributes call, Consumer<RegistryException> end) {
        AccessControl access = call.get(ACCESS);
        return access == null ? OpenCalls.Entry.NONE : access.openCalls().add(of(access, call), end);
    }

    /**
     * The attributes of a call that did not come over gRPC.
     *
     * @param peer the address of the client
     */
    public static Attributes of(Principal principal, InetSocketAddress peer) {
        return Attributes.newBuilder()
                .set(PRINCIPAL, principal)
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, peer)
                .build();
    }

    /** The {@link Caller#authenticatedName} of a call. */
    static String account(Attributes call) {
        Principal principal = call.get(PRINCIPAL);
        return principal == null ? "" : new Caller(principal, "").authenticatedName();
    }

    /** The caller of the call that has these attributes. */
    public static Caller of(AccessControl access, Attributes call) {
        return access.caller(call.get(PRINCIPAL), PeerAddress.of(call).address());
    }
}
