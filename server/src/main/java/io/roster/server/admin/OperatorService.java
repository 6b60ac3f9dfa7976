// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin;

import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.admin.clients.DiscoveryClients;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.admin.diagnosis.HealthOperations;
import io.roster.server.admin.diagnosis.HistoryOperations;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.PropagationOperations;
import io.roster.server.admin.namespaces.NamespaceOperations;
import io.roster.server.admin.server.LogLevels;
import io.roster.server.admin.server.PrincipalStats;
import io.roster.server.admin.server.ServerStats;
import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.HeldRemovals;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registry;
import io.roster.server.durable.Namespaces;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanouts;
import io.roster.server.push.Propagation;
import io.roster.server.push.SubscriptionView;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import io.roster.server.text.Text;
import io.roster.server.transport.PortLimits;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The operations for operators and their tools: inspection and control of the server, the same for every protocol. Each
 * method authorizes its caller first; a refusal is thrown as a {@link RegistryException}. Thread: any; no method
 * blocks.
 */
public final class OperatorService {

    private static final int MAX_PRINCIPALS = 100;

    private final AuthorizedRegistry commands;
    private final Registry registry;
    private final AccessControl access;
    private final ClientManager clients;
    private final Fanouts fanouts;
    private final StartupGrace startupGrace;
    private final ActiveChecks checks;
    private final HealthOperations health;
    private final DiscoveryClients discoveryClients;
    private final PropagationOperations propagation;
    private final HistoryOperations history;
    private final AccessOperations accounts;
    private final ConfigOperations configs;
    private final ServerInfo server;
    private final NamespaceOperations namespaces;
    private final Deregistrations deregistrations;
    private final long startedMs;

    public OperatorService(
            AuthorizedRegistry commands,
            ClientManager clients,
            Fanouts fanouts,
            Propagation propagation,
            StartupGrace startupGrace,
            ActiveChecks checks,
            ServerInfo server,
            Namespaces namespaces,
            ConfigStore configs,
            ListeningClients configClients) {
        this.commands = commands;
        this.registry = commands.registry();
        this.access = commands.access();
        this.clients = clients;
        this.fanouts = fanouts;
        this.startupGrace = startupGrace;
        this.checks = checks;
        this.discoveryClients = new DiscoveryClients(commands.access());
        this.health = new HealthOperations(
                commands, checks, server.dns(), server.members().others());
        this.propagation = new PropagationOperations(commands, propagation, server.members());
        this.history = new HistoryOperations(registry, access);
        this.accounts = new AccessOperations(access);
        this.configs = new ConfigOperations(configs, access, configClients, server.members());
        this.server = server;
        this.namespaces = new NamespaceOperations(namespaces, registry, this.configs, access);
        this.deregistrations = new Deregistrations(registry, propagation, server.members());
        this.startedMs = registry.nowMs();
    }

    /** The identity, settings and limits of the server, for use within the server. Needs no permission. */
    public ServerInfo server() {
        return server;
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

    /** The clients whose ids come after {@code id}, sorted by id. */
    public Collection<Client> clientsAfter(Caller caller, String id) {
        access.authorizeAll(caller, Role.OPERATE, "ListClients");
        return clients.after(id);
    }

    /**
     * A client; NOT_FOUND if it has ended.
     *
     * @param id its id, which may lack the namespace as in earlier versions: {@code ip:port#true}
     */
    public Client client(Caller caller, String id) {
        access.authorizeAll(caller, Role.OPERATE, "GetClient");
        Client client = clients.find(id);
        if (client == null) {
            client = clients.after(id).stream()
                    .findFirst()
                    .filter(next -> next.id().startsWith(id + '@'))
                    .orElse(null);
        }
        if (client == null) {
            throw RegistryException.notFound("client " + Text.shown(id) + " does not exist");
        }
        return client;
    }

    /** The subscriptions of a client. */
    public CompletableFuture<List<SubscriptionView>> subscriptionsOf(Caller caller, Client client) {
        access.authorizeAll(caller, Role.OPERATE, "GetClient");
        return fanouts.subscriptionsOf(client);
    }

    /** The subscriptions to a service, on all servers. */
    public CompletableFuture<List<SubscriptionView>> subscriptionsTo(Caller caller, ServiceName service) {
        access.authorize(caller, Role.OPERATE, service, "ListSubscribers");
        return EventLoop.concatenate(List.of(
                fanouts.subscriptionsTo(service), server.members().others().subscriptionsTo(service)));
    }

    /** All registrations of a service with their clients, visible to consumers or not. */
    public CompletableFuture<List<ClaimView>> claims(Caller caller, ServiceName service) {
        access.authorize(caller, Role.OPERATE, service, "ListClaims");
        return registry.claims(service);
    }

    /** The clients that find services with xDS. */
    public DiscoveryClients discoveryClients() {
        return discoveryClients;
    }

    /** The operations about the health of instances. */
    public HealthOperations health() {
        return health;
    }

    /** The operations about the way of a change to the subscribers. */
    public PropagationOperations propagation() {
        return propagation;
    }

    /** The operations about what has happened lately. */
    public HistoryOperations history() {
        return history;
    }

    /** The operations about configurations. */
    public ConfigOperations configs() {
        return configs;
    }

    public NamespaceOperations namespaces() {
        return namespaces;
    }

    /** Holds the answers to deregistrations back. */
    public Deregistrations deregistrations() {
        return deregistrations;
    }

    /** The operations about users and tokens. */
    public AccessOperations accounts() {
        return accounts;
    }

    /** The overrides in force: of one service or, with null, of all. */
    public CompletableFuture<List<OverrideView>> overrides(Caller caller, @Nullable ServiceName service) {
        authorizeOneOrAll(caller, service, "ListOverrides");
        return registry.overrides()
                .thenApply(all -> all.stream()
                        .filter(each -> service == null || each.service().equals(service))
                        .toList());
    }

    /**
     * The services in which self-preservation holds removals back, those with the most first: one service or, with
     * null, all.
     */
    public CompletableFuture<List<HeldRemovals>> heldRemovals(Caller caller, @Nullable ServiceName service) {
        authorizeOneOrAll(caller, service, "ListHeldRemovals");
        return registry.heldRemovals()
                .thenApply(all -> all.stream()
                        .filter(each -> service == null || each.service().equals(service))
                        .sorted(Comparator.comparingInt(HeldRemovals::held).reversed())
                        .toList());
    }

    private void authorizeOneOrAll(Caller caller, @Nullable ServiceName service, String action) {
        if (service == null) {
            access.authorizeAll(caller, Role.OPERATE, action);
        } else {
            access.authorize(caller, Role.OPERATE, service, action);
        }
    }

    /** Executes a command; the outcome is recorded in the audit log. */
    public <T extends @Nullable Object> CompletableFuture<Outcome<T>> execute(
            Caller caller, RegistryCommand<T> command) {
        return Futures.applied(ack -> commands.executeIfAuthorized(caller, command, ack));
    }

    /** Checks that the caller may operate the whole server, before the rest of its request is decoded. */
    public void authorize(Caller caller, String action) {
        access.authorizeAll(caller, Role.OPERATE, action);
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
