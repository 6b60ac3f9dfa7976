// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.configs.Acknowledgements;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ReturningListeners;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.RisingClock;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.grpc.StreamLimits;

/**
 * What all watches of configurations use.
 *
 * @param listening the memory of what clients listen to
 * @param limits the limits of the streams of all protocols
 * @param streams the open streams of this protocol
 */
public record ConfigWatchParts(
        AccessControl access,
        Fanouts fanouts,
        RisingClock clock,
        Budget listening,
        StreamLimits limits,
        OpenStreams streams,
        NativeDecoder decoder,
        ConfigStore store,
        ConfigPermissions permissions,
        ContentReads contentReads,
        ListeningClients listeningClients,
        ListenerEndings endings,
        ReturningListeners returning,
        ConfigDelivery delivery,
        StartingClients starting,
        Acknowledgements acknowledgements,
        WithheldWatches withheld) {}
