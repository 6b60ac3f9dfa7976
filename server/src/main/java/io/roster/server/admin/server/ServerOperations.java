// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import io.roster.server.transport.PortLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** Inspects and controls the server and its cluster. Each method with a caller authorizes it first. Thread: any. */
public final class ServerOperations {

    private static final int MAX_PRINCIPALS = 100;

    private final Registry registry;
    private final AccessControl access;
    private final ClientManager clients;
    private final Fanouts fanouts;
    private final StartupGrace startupGrace;
    private final ServerInfo server;
    private final long startedMs;
    private final ActiveChecks checks;
    private final ConfigOperations configs;
    private final Deregistrations deregistrations;

    public ServerOperations(
            AdminContext context, ActiveChecks checks, ConfigOperations configs, Deregistrations deregistrations) {
        this.registry = context.registry();
        this.access = context.access();
        this.clients = context.clients();
        this.fanouts = context.fanouts();
        this.startupGrace = context.startupGrace();
        this.server = context.server();
        this.startedMs = context.startedMs();
        this.checks = checks;
        this.configs = configs;
        this.deregistrations = deregistrations;
    }

    /** The server in numbers. */
    public ServerStats stats(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "GetServer");
        return stats();
    }

    /** The same for use within the server. Needs no permission. */
    public ServerStats stats() {
        Budget configMemory = configs.all().memory();
        Map<String, Long> heldBytes = new HashMap<>(configMemory.byCaller());
        server.listening().byCaller().forEach((principal, bytes) -> heldBytes.merge(principal, bytes, Long::sum));
        return new ServerStats(
                registry.stats(),
                registry.nowMs() - startedMs,
                server.streams().count(),
                clients.count(),
                fanouts.subscriptionCount(),
                fanouts.slowConsumersDisconnected(),
                server.streams().rejectedCount(),
                sum(port -> port.connections().count()),
                sum(port -> port.connections().rejectedCount()),
                sum(port -> port.partialMessages().usedBytes()),
                server.unread().usedBytes(),
                server.unread().disconnectedCount(),
                startupGrace.remainingMs(),
                checks.stats(),
                configMemory.used(),
                server.listening().used(),
                deregistrations.confirmedCount(),
                deregistrations.unconfirmedCount(),
                clients.usages().largest(MAX_PRINCIPALS, heldBytes).stream()
                        .map(usage -> new PrincipalStats(usage, heldBytes.getOrDefault(usage.principal(), 0L)))
                        .toList());
    }

    private long sum(ToLongFunction<PortLimits> number) {
        return server.ports().stream().mapToLong(number).sum();
    }

    /** The servers of the cluster, this one first; empty without a cluster. */
    public List<MemberView> members(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListMembers");
        return server.members().all();
    }

    /** See {@link Members#forget}. */
    public CompletableFuture<Void> forgetMember(Caller caller, String member) {
        access.authorizeAll(caller, Role.OPERATE, "ForgetMember");
        access.auditOperation(caller, "ForgetMember", member, "requested");
        return server.members().forget(member);
    }

    /** See {@link Members#lead}. */
    public CompletableFuture<Void> transferLeader(Caller caller, String member) {
        access.authorizeAll(caller, Role.OPERATE, "TransferLeader");
        access.auditOperation(caller, "TransferLeader", member, "requested");
        return server.members().lead(member);
    }

    /** See {@link Members#change}. */
    public CompletableFuture<List<String>> changeMembers(Caller caller, String member, boolean isAdded) {
        access.authorizeAll(caller, Role.OPERATE, "ChangeMembers");
        access.auditOperation(caller, isAdded ? "AddMember" : "RemoveMember", member, "requested");
        return server.members().change(member, isAdded);
    }

    /** Ends the startup grace; returns false if it was over already. */
    public boolean endStartupGrace(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "EndStartupGrace");
        boolean isRunning = !startupGrace.isOver();
        startupGrace.end();
        access.auditOperation(caller, "EndStartupGrace", "the server", "OK");
        return isRunning;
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
