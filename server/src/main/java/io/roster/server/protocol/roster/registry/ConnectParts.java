// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.Have;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ListenerEndings;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.ServerAddresses;
import io.roster.server.push.Fanouts;
import io.roster.server.push.Outbox;
import io.roster.server.push.ReturningSubscribers;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.transport.grpc.StreamLimits;

/**
 * What the streams Connect, Watch and WatchServices use.
 *
 * @param limits the limits of the streams of all protocols
 * @param streams the open streams of this protocol
 * @param maxGracePeriodMs the longest grace period that a client gets
 * @param acceptsImplicitSubscriptions whether the SDK may choose instances from memory
 */
public record ConnectParts(
        Registry registry,
        AuthorizedRegistry commands,
        AccessControl access,
        ClientManager clients,
        RegisteredSpellings spellings,
        Fanouts fanouts,
        StartupGrace startupGrace,
        ReturningSubscribers returning,
        Members members,
        ServerIdentity identity,
        Deregistrations deregistrations,
        ListenerEndings endings,
        QueryCounts queries,
        NativeDecoder decoder,
        StreamLimits limits,
        OpenStreams streams,
        ServerAddresses addresses,
        long maxGracePeriodMs,
        boolean acceptsImplicitSubscriptions) {

    /** Converts the {@code have} of a request to the argument of {@link Outbox#subscribe}. */
    long have(boolean isPresent, Have have) {
        if (!isPresent) {
            return Outbox.HAVE_NOTHING;
        }
        if (have.getEpoch() == registry.epoch()) {
            return have.getRevision() >= 0 ? have.getRevision() : Outbox.HAVE_NOTHING;
        }
        return Outbox.haveOfOtherEpoch(registry, have.getEpoch());
    }

    /**
     * Notes that a client gets a new session.
     *
     * @param former the session that it has asked for, or empty
     * @return whether subscribers may keep its instances from before a restart
     */
    boolean onNewSession(ByteString former, ByteString session) {
        ListStates lists = registry.lists().states();
        lists.onNewSession(session.hashCode());
        if (former.isEmpty()) {
            return false;
        }
        lists.onUnknownSession(former.hashCode());
        return lists.isIncomplete();
    }
}
