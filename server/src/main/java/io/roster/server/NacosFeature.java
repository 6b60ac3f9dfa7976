// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.ConfigParts;
import io.roster.server.admin.metrics.Metrics;
import io.roster.server.cluster.member.HttpRedirects;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.nacos.grpc.ConfigHandlers;
import io.roster.server.protocol.nacos.grpc.NacosServices;
import io.roster.server.protocol.nacos.grpc.RequestHandlers;
import io.roster.server.protocol.nacos.grpc.SessionParts;
import io.roster.server.protocol.nacos.http.NacosHttpApi;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosRoutes;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.protocol.nacos.http.config.ConfigPolls;
import io.roster.server.protocol.nacos.http.config.ConfigRoutes;
import io.roster.server.protocol.nacos.http.naming.NamingRoutes;
import io.roster.server.protocol.nacos.http.server.NacosHealthRoutes;
import io.roster.server.protocol.nacos.http.server.NacosServerCalls;
import io.roster.server.protocol.nacos.http.server.ServerRoutes;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Composes the Nacos protocols from the parts of a server. Thread: any. */
public final class NacosFeature {

    private final RegistryNode node;
    private final SharedParts parts;
    private final AuthorizedRegistry commands;
    private final AccessControl access;
    private final Members members;
    private final ConfigParts configs;
    private final InstanceKinds kinds;
    private final FormReader reader;
    private final RouteGroups groups;

    /** @param kinds which kinds of instances a service may have */
    public NacosFeature(RegistryNode node, SharedParts parts, InstanceKinds kinds) {
        this.node = node;
        this.parts = parts;
        this.commands = parts.commands;
        this.access = parts.access;
        this.members = parts.members;
        this.configs = parts.configs;
        this.kinds = kinds;
        this.reader = new FormReader(new NacosDecoder(node.registry().limits()));
        this.groups = new RouteGroups(access, node.clients().usages(), members.readIndex(), reader);
    }

    /**
     * The gRPC services.
     *
     * @param maxMessageBytes a longer message is refused
     */
    public NacosServices grpc(int maxMessageBytes) {
        NacosDecoder decoder = new NacosDecoder(node.registry().limits());
        ConfigHandlers configHandlers = new ConfigHandlers(
                decoder,
                configs.store,
                members.readIndex(),
                configs.permissions,
                configs.delivery,
                configs.publisher,
                configs.syntaxLog,
                configs.starting);
        RequestHandlers handlers = new RequestHandlers(
                node.registry(),
                commands,
                access,
                new RegisteredSpellings(node.registry(), node.clients()),
                parts.deregistrations,
                parts.queries,
                decoder,
                kinds,
                configHandlers);
        AtomicLong requests = new AtomicLong();
        SessionParts sessionParts = new SessionParts(
                node.registry(),
                access,
                node.clients(),
                members,
                parts.limits.listening(),
                parts.limits.streams(),
                decoder,
                kinds,
                configs.store,
                configs.permissions,
                configs.listeningClients,
                configs.endings,
                configs.returning,
                configs.delivery,
                () -> Long.toString(requests.incrementAndGet()));
        return new NacosServices(sessionParts, node.fanouts(), handlers, maxMessageBytes);
    }

    /**
     * The HTTP APIs with their push by UDP.
     *
     * @param contextPath where the Nacos APIs begin: empty, or {@code /} and a path
     * @param udpSource the address from which lists are pushed by UDP
     * @param maxUdpSubscribers how many lists are pushed by UDP; further clients poll. 0: as many as fit into the memory
     */
    public NacosHttpApi http(
            Supplier<Metrics> metrics,
            Switches switches,
            ClientMover mover,
            String contextPath,
            InetSocketAddress udpSource,
            int maxUdpSubscribers) {
        UdpPush udp = new UdpPush(
                node.registry(),
                node.fanouts(),
                node.polled(),
                node.awaitedPolls(),
                node.propagation(),
                switches,
                udpSource,
                maxUdpSubscribers == 0 ? Integer.MAX_VALUE : maxUdpSubscribers);
        access.onChange(udp::reauthorize);
        Supplier<List<NacosRoutes>> routes = () -> {
            NacosServerCalls server = serverCalls(switches);
            return List.of(serverRoutes(server, metrics, mover), configRoutes(), namingRoutes(server, switches, udp));
        };
        return new NacosHttpApi(contextPath, new NacosHealthRoutes(groups, access, parts.state), routes, udp);
    }

    private NacosServerCalls serverCalls(Switches switches) {
        return new NacosServerCalls(
                node.registry(),
                access,
                members,
                parts.server.identity(),
                parts.state,
                parts.durableLog,
                parts.control,
                parts.clients,
                switches);
    }

    private NacosRoutes serverRoutes(NacosServerCalls server, Supplier<Metrics> metrics, ClientMover mover) {
        return new ServerRoutes(
                groups,
                node.registry(),
                access,
                members,
                parts.state,
                parts.limits.streams(),
                metrics,
                parts.clients,
                parts.namespaces,
                parts.accounts,
                reader,
                mover,
                configs.store,
                server);
    }

    private NacosRoutes configRoutes() {
        ConfigPolls polls = new ConfigPolls(
                node.registry().clock().rising(),
                parts.limits.listening(),
                configs.store,
                configs.listeningClients,
                configs.endings,
                configs.returning,
                configs.delivery,
                new HttpRedirects(node.clients()::situation, node.registry()::nowMs, 1));
        return new ConfigRoutes(
                groups,
                access,
                members.readIndex(),
                parts.control,
                reader,
                configs.store,
                configs.permissions,
                configs.contentReads,
                configs.delivery,
                configs.publisher,
                configs.syntaxLog,
                configs.starting,
                configs.transfers,
                configs.clusterListeners,
                polls);
    }

    private NacosRoutes namingRoutes(NacosServerCalls server, Switches switches, UdpPush udp) {
        return new NamingRoutes(
                groups,
                node.registry(),
                commands,
                access,
                node.clients(),
                parts.deregistrations,
                parts.drains,
                parts.queries,
                parts.services,
                parts.clients,
                parts.health,
                reader,
                switches,
                kinds,
                udp,
                server);
    }
}
