// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.ConfigParts;
import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.admin.clients.DiscoveryClients;
import io.roster.server.admin.diagnosis.HealthOperations;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.admin.namespaces.NamespaceClients;
import io.roster.server.admin.namespaces.NamespaceOperations;
import io.roster.server.admin.server.BudgetReport;
import io.roster.server.admin.server.LimitCounters;
import io.roster.server.admin.server.ServerOperations;
import io.roster.server.admin.server.ServiceCounters;
import io.roster.server.admin.services.ServiceOperations;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.DurableExecutor;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.state.Registry;
import io.roster.server.node.RegistryNode;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.storage.raft.Namespaces;
import io.roster.server.worker.Workers;
import java.util.function.Supplier;

/**
 * Builds the parts that several features share, each from those above it. Only this package reads the fields: a feature
 * gets the parts that it uses. Thread: any.
 */
public final class SharedParts {

    final ListeningClients configClients;
    final QueryCounts queries;
    final AccessControl access;
    final Members members;
    final Workers workers;
    final DurableDrains drains;
    final ServerInfo server;
    final Supplier<ServerState> state;
    final Supplier<DurableLogView> durableLog;
    final ClientLimits limits;
    final BudgetReport budgets;

    final AuthorizedRegistry commands;
    final NativeDecoder decoder;
    final Deregistrations deregistrations;
    final NamespaceOperations namespaces;
    final ConfigParts configs;
    final ServerOperations control;
    final ServiceOperations services;
    final ClientOperations clients;
    final DiscoveryClients discoveryClients;
    final HealthOperations health;
    final AccessOperations accounts;

    /**
     * Builds the parts on a registry.
     *
     * @param executor executes the commands of all callers
     */
    public SharedParts(
            RegistryNode node,
            ListeningClients configClients,
            QueryCounts queries,
            AccessControl access,
            Members members,
            Workers workers,
            CommandExecutor executor,
            DurableExecutor durableExecutor,
            DurableDrains drains,
            Namespaces storedNamespaces,
            ConfigStore store,
            SecretKeys secretKeys,
            ServerInfo server,
            Supplier<ServerState> state,
            Supplier<DurableLogView> durableLog,
            ClientLimits limits) {
        this.configClients = configClients;
        this.queries = queries;
        this.access = access;
        this.members = members;
        this.workers = workers;
        this.drains = drains;
        this.server = server;
        this.state = state;
        this.durableLog = durableLog;
        this.limits = limits;
        Registry registry = node.registry();
        Fanouts fanouts = node.fanouts();
        PrincipalUsages usages = node.clients().usages();

        commands = new AuthorizedRegistry(registry, executor, durableExecutor, access);
        decoder = new NativeDecoder(registry.limits());
        deregistrations = new Deregistrations(registry, node.propagation(), members);
        var namespaceClients = new NamespaceClients(fanouts, configClients, members.others(), workers);
        namespaces = new NamespaceOperations(storedNamespaces, registry, store, access, namespaceClients);
        configs = new ConfigParts(
                store,
                configClients,
                secretKeys,
                namespaces::ids,
                access,
                usages,
                registry,
                decoder,
                members,
                server.settings(),
                state,
                node.startupGrace(),
                workers);

        var serviceCounters = new ServiceCounters(
                registry, node.startupGrace(), node.clients(), fanouts, node.activeChecks(), deregistrations);
        RegistryBudgets ofRegistry = registry.budgets();
        budgets = new BudgetReport()
                .add("memory", ofRegistry::heap)
                .add("registry", ofRegistry::bytes, usages::maxRegistryBytes)
                .add("instances", ofRegistry::instances, user -> usages.quota().registrations())
                .add("services", ofRegistry::services)
                .add("missing-services", ofRegistry::awaited)
                .add("listeners", limits::listening)
                .add("configurations", () -> store.configs().memory())
                .add("overrides", () -> drains.budgets().overrides())
                .add("drained-instances", () -> drains.budgets().drained())
                .add("held-drains", () -> drains.budgets().heldDrains())
                .addTransient("responses", limits.unread().budget());
        // All ports share it.
        limits.ports().stream()
                .findAny()
                .ifPresent(port ->
                        budgets.addTransient("requests", port.partialMessages().budget()));
        var limitCounters = new LimitCounters(
                registry,
                fanouts,
                access,
                limits.streams(),
                limits.ports(),
                limits.unread(),
                store,
                limits.listening(),
                budgets);
        control = new ServerOperations(
                access, server, registry.epoch(), usages, serviceCounters, limitCounters, limits.plainTextClients());
        services = new ServiceOperations(registry, drains, access, fanouts, members.others());
        clients = new ClientOperations(access, node.clients(), fanouts);
        discoveryClients = new DiscoveryClients();
        health = new HealthOperations(registry, commands, access, node.activeChecks());
        accounts = new AccessOperations(access, members);
    }
}
