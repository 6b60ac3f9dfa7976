// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ReturningListeners;
import io.roster.server.core.model.Budget;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.function.Supplier;

/**
 * What all sessions use.
 *
 * @param listening the memory of what clients listen to
 * @param limits the limits of the streams of all protocols
 * @param kinds which kinds of instances a service may have
 * @param requestIds creates ids that are unique among the messages of this server
 */
public record SessionParts(
        Registry registry,
        AccessControl access,
        ClientManager clients,
        Members members,
        Budget listening,
        StreamLimits limits,
        NacosDecoder decoder,
        InstanceKinds kinds,
        ConfigStore store,
        ConfigPermissions permissions,
        ListeningClients listeningClients,
        ListenerEndings endings,
        ReturningListeners returning,
        ConfigDelivery delivery,
        Supplier<String> requestIds) {

    /** Whether clients can connect to another server of the cluster now. */
    boolean hasAnotherServer() {
        return members.all().stream().anyMatch(member -> member.state() != MemberView.State.SELF && member.isUsable());
    }
}
