// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.ConfigParts;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Instance;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.roster.NativeServices;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.ServerAddresses;
import io.roster.server.protocol.roster.config.ConfigWatchParts;
import io.roster.server.protocol.roster.config.ConfigWatches;
import io.roster.server.protocol.roster.config.WithheldWatches;
import io.roster.server.protocol.roster.registry.ConnectParts;
import io.roster.server.protocol.roster.registry.RegistryCalls;
import io.roster.server.protocol.roster.registry.RegistryStreams;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import java.util.function.Predicate;

/** Composes the native protocol from the parts of a server. */
public final class NativeFeature {

    private NativeFeature() {}

    /**
     * Composes the services.
     *
     * @param maxGracePeriodMs the longest grace period that a client gets
     * @param maxMessageBytes a longer message on a stream is refused
     */
    public static NativeServices of(
            RegistryNode node,
            SharedParts parts,
            long maxGracePeriodMs,
            int maxMessageBytes,
            boolean acceptsImplicitSubscriptions,
            Predicate<Instance> isOfSilentSite) {
        AuthorizedRegistry commands = parts.commands;
        AccessControl access = parts.access;
        NativeDecoder decoder = parts.decoder;
        Members members = parts.members;
        ConfigParts configs = parts.configs;

        OpenStreams streams = new OpenStreams();
        ServerAddresses addresses = new ServerAddresses(members);
        RegisteredSpellings spellings = new RegisteredSpellings(node.registry(), node.clients());
        RegistryCalls registryCalls = new RegistryCalls(
                node.registry(),
                commands,
                access,
                node.clients(),
                spellings,
                node.fanouts(),
                parts.deregistrations,
                parts.queries,
                decoder,
                isOfSilentSite);
        ConnectParts connectParts = new ConnectParts(
                node.registry(),
                commands,
                access,
                node.clients(),
                spellings,
                node.fanouts(),
                node.startupGrace(),
                node.returning(),
                members,
                parts.server.identity(),
                parts.deregistrations,
                configs.endings,
                parts.queries,
                decoder,
                parts.limits.streams(),
                streams,
                addresses,
                maxGracePeriodMs,
                acceptsImplicitSubscriptions);
        ConfigWatchParts watchParts = new ConfigWatchParts(
                access,
                node.fanouts(),
                node.registry().clock().rising(),
                parts.limits.listening(),
                parts.limits.streams(),
                streams,
                decoder,
                configs.store,
                configs.permissions,
                configs.contentReads,
                configs.listeningClients,
                configs.endings,
                configs.returning,
                configs.delivery,
                configs.starting,
                configs.acknowledgements,
                new WithheldWatches(configs.listeningClients, streams));
        return new NativeServices(
                registryCalls,
                new RegistryStreams(connectParts, parts.limits.listening(), maxMessageBytes),
                configs.calls,
                new ConfigWatches(watchParts),
                streams,
                addresses,
                access,
                parts.accounts,
                node.clients().usages(),
                members);
    }
}
