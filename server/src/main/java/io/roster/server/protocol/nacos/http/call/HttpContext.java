// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;

/**
 * The objects that all calls of these APIs use.
 *
 * @param shared the objects that all protocols use
 * @param kinds which kinds of instances a service may have
 */
public record HttpContext(
        ProtocolContext shared,
        FormReader reader,
        InstanceKinds kinds,
        Switches switches,
        UdpPush udp,
        ClientMover mover) {}
