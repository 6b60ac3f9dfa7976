// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.AnonymousHost;
import io.roster.proto.v1.PrincipalUsage;
import io.roster.proto.v1.ServerSummary;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.AnonymousClients;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Inspects and controls the server. Each method with a caller authorizes it first. Thread: any. */
public final class ServerOperations {

    private static final int MAX_PRINCIPALS = 100;

    private final AccessControl access;
    private final ServerInfo server;
    private final long epoch;
    private final PrincipalUsages usages;
    private final ServiceCounters serviceCounters;
    private final LimitCounters limitCounters;
    private final Supplier<List<String>> plainTextClients;

    /** @param plainTextClients the hosts that use plain text although the server has a certificate */
    public ServerOperations(
            AccessControl access,
            ServerInfo server,
            long epoch,
            PrincipalUsages usages,
            ServiceCounters serviceCounters,
            LimitCounters limitCounters,
            Supplier<List<String>> plainTextClients) {
        this.access = access;
        this.server = server;
        this.epoch = epoch;
        this.usages = usages;
        this.serviceCounters = serviceCounters;
        this.limitCounters = limitCounters;
        this.plainTextClients = plainTextClients;
    }

    /** Reads the counters of this server. Needs no permission. */
    public Counters counters(Counters.Exporter exporter) {
        Counters counters = new Counters(exporter);
        serviceCounters.addTo(counters);
        limitCounters.addTo(counters);
        return counters;
    }

    /** The state of this server, with the counts of others added. */
    ServerSummary.Builder summary(Collection<ServerSummary> others) {
        Counters counters = counters(Counters.Exporter.NONE);
        others.forEach(counters::add);
        Set<String> plainText = new LinkedHashSet<>(plainTextClients.get());
        others.forEach(other -> plainText.addAll(other.getPlainTextClientsList()));
        return counters.summary()
                .setServerId(server.identity().serverId())
                .setVersion(server.identity().version())
                .setEpoch(epoch)
                .putAllLimits(server.settings())
                .addAllPrincipals(principals())
                .addAllPlainTextClients(plainText)
                .setAnonymousGrants(
                        access.anonymous().haveGrants() || others.stream().anyMatch(ServerSummary::getAnonymousGrants))
                .addAllAnonymousHosts(anonymousHosts(others))
                .setServers(1 + others.size());
    }

    private List<AnonymousHost> anonymousHosts(Collection<ServerSummary> others) {
        Map<AnonymousClients.Host, Long> idleMs =
                new HashMap<>(access.anonymous().idleMs());
        for (ServerSummary other : others) {
            for (AnonymousHost each : other.getAnonymousHostsList()) {
                idleMs.merge(
                        new AnonymousClients.Host(each.getHost(), each.getPlaceholderToken()),
                        each.getIdleMs(),
                        Math::min);
            }
        }
        return idleMs.entrySet().stream()
                .map(each -> AnonymousHost.newBuilder()
                        .setHost(each.getKey().address())
                        .setPlaceholderToken(each.getKey().hasPlaceholder())
                        .setIdleMs(each.getValue())
                        .build())
                .sorted(Comparator.comparingLong(AnonymousHost::getIdleMs).thenComparing(AnonymousHost::getHost))
                .limit(AnonymousClients.MAX_HOSTS)
                .toList();
    }

    private List<PrincipalUsage> principals() {
        Map<String, Long> heldBytes = limitCounters.heldBytes();
        return usages.largest(MAX_PRINCIPALS, heldBytes.keySet()).stream()
                .map(usage -> PrincipalUsage.newBuilder()
                        .setName(usage.principal())
                        .setClients(usage.clients())
                        .setInstances(usage.registrations())
                        .setRegistryBytes(usage.registrationBytes())
                        .setSubscriptions(usage.subscriptions())
                        .setAwaitedServices(usage.awaitedServices())
                        .setHeldBytes(heldBytes.getOrDefault(usage.principal(), 0L))
                        .build())
                .toList();
    }

    /**
     * Sets the level of a logger until the server stops.
     *
     * @return the level before
     */
    public String setLogLevel(Caller caller, String logger, String level) {
        access.authorizeAll(caller, Role.OPERATE, "SetLogLevel");
        String previous = LogLevels.set(logger, level);
        access.auditOperation(caller, "SetLogLevel", logger + " " + level, "OK");
        return previous;
    }
}
