// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/** A protocol in which lists are pushed to subscribers. */
public enum PushProtocol {
    ROSTER,
    NACOS_GRPC,
    /** The datagrams of Nacos 1.x. */
    NACOS_UDP,
    XDS
}
