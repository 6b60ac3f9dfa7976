// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Limits that all ports share.
 *
 * <p>A client has two addresses. {@code ProxyHeader} and {@code TrustedProxies} determine the trusted one before
 * authentication. {@code ClientHosts} adds the one that the client reports, which limits, permissions and audit never
 * use.
 *
 * <p>Connections, and requests while they are open, count toward the budget of the heap; see {@code ConnectionMemory}.
 *
 * <p>Before it is parsed, a request reserves memory from the {@code PartialMessageBudget} as it arrives and is decoded,
 * on an event loop that cannot wait for a turn. A long request counts three times from its first bytes, so few arrive
 * at once. It shares that memory with {@code UnreadResponses}, which keeps the direct memory of both near a twelfth of
 * the heap. The cluster port is outside this budget, so clients cannot block replication.
 *
 * <p>A response that grows with stored data is built on the heap only up to a limit; see {@code ResponseSize}. A larger
 * one is written piece by piece into buffers that {@code UnreadResponses} counts.
 */
@NullMarked
package io.roster.server.transport;

import org.jspecify.annotations.NullMarked;
