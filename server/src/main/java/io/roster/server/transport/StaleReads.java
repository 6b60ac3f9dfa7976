// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.grpc.Metadata;

/** How a response says that its member may lack the latest changes. The value is {@code true}; {@code false} if a quorum has confirmed it. */
public final class StaleReads {

    /** In HTTP. */
    public static final String HEADER = "Roster-Stale";

    /** In gRPC. */
    public static final Metadata.Key<String> TRAILER = Metadata.Key.of(HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private StaleReads() {}
}
