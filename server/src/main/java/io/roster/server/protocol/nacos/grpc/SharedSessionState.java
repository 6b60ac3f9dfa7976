// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.Fanout;
import io.roster.server.push.Fanouts;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The state that the sessions of one server share.
 *
 * @param keepAlives the sessions of each push loop
 * @param nextConnections tells reconnects from shutdowns
 */
record SharedSessionState(
        Map<Fanout, SessionKeepAlive> keepAlives,
        NextConnections nextConnections,
        RedirectedClients redirected,
        ServerChecks serverChecks,
        FuzzyWatchIndex watches,
        FuzzyWatchIndex configWatches,
        ServiceInfoEncoder lists) {

    /** Creates the state, which then follows the registry, the configurations and the permissions. */
    static SharedSessionState open(SessionParts parts, Fanouts fanouts) {
        Registry registry = parts.registry();
        Map<Fanout, SessionKeepAlive> keepAlives = new HashMap<>();
        fanouts.all().forEach(fanout -> keepAlives.put(fanout, new SessionKeepAlive(fanout.loop())));
        registry.lists().states().whenComplete(() -> keepAlives.values().forEach(SessionKeepAlive::endStartupGrace));
        parts.access().onChange(() -> keepAlives.values().forEach(SessionKeepAlive::reauthorize));
        var watches = new FuzzyWatchIndex(new WatchedNames.Services(registry, parts.access()));
        registry.inheritance().onNames(watches::onChange);
        var configWatches =
                new FuzzyWatchIndex(new WatchedNames.Configs(parts.store(), parts.permissions(), parts.returning()));
        parts.store().listen(key -> configWatches.onChange(WatchedNames.Configs.name(key)));
        EventLoop loop = fanouts.all().get(0).loop();
        var nextConnections = new NextConnections(
                parts.clients().gracePeriods(), parts.members().others(), loop);
        return new SharedSessionState(
                Map.copyOf(keepAlives),
                nextConnections,
                new RedirectedClients(loop),
                new ServerChecks(parts, nextConnections, loop),
                watches,
                configWatches,
                new ServiceInfoEncoder(
                        parts.requestIds(), registry.limits(), registry.clock().rising()));
    }

    SessionKeepAlive keepAlive(Fanout fanout) {
        return Objects.requireNonNull(keepAlives.get(fanout), "a push loop without sessions");
    }
}
