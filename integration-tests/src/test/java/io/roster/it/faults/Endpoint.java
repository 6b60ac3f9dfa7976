// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.security.Access;

/** What a client needs to connect: a port, of the server or of a {@link Link}, and the credentials. Immutable. */
record Endpoint(Access access, int port) {

    NettyChannelBuilder channel() {
        return access.channel(port);
    }

    RosterClientBuilder sdk() {
        return access.sdk(port);
    }
}
