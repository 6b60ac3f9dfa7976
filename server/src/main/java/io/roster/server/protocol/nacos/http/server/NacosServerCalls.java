// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.InetAddresses;
import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.admin.server.Counters;
import io.roster.server.admin.server.ServerOperations;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The status and the statistics of the server, and the members of its cluster. Thread: any. */
public final class NacosServerCalls {

    /** The selector types that a service can have. Nacos's console needs the first to show a migrated service. */
    private static final List<String> SELECTORS = List.of("label", "none");

    /** The health checkers of clusters, with their fields. */
    private static final Map<String, Object> CHECKERS = new TreeMap<>(Map.of(
            "TCP", Map.of(),
            "HTTP", new TreeMap<>(Map.of("path", "", "headers", "", "expectedResponseCode", 200)),
            "NONE", Map.of()));

    private final Registry registry;
    private final AccessControl access;
    private final Members members;
    private final ServerIdentity identity;
    private final Supplier<ServerState> state;
    private final Supplier<DurableLogView> durableLog;
    private final ServerOperations serverOperations;
    private final ClientOperations clientOperations;
    private final Switches switches;

    public NacosServerCalls(
            Registry registry,
            AccessControl access,
            Members members,
            ServerIdentity identity,
            Supplier<ServerState> state,
            Supplier<DurableLogView> durableLog,
            ServerOperations serverOperations,
            ClientOperations clientOperations,
            Switches switches) {
        this.registry = registry;
        this.access = access;
        this.members = members;
        this.identity = identity;
        this.state = state;
        this.durableLog = durableLog;
        this.serverOperations = serverOperations;
        this.clientOperations = clientOperations;
        this.switches = switches;
    }

    /** The status, which every caller may read. Operators may request the statistics, too. */
    public void metrics(Exchange exchange) {
        if (isStatusOnly(exchange)) {
            exchange.data(Map.of("status", status()));
        } else {
            exchange.data(numbers(exchange));
        }
    }

    /** Other callers than operators learn nothing about values that are neither true nor false. */
    private boolean isStatusOnly(Exchange exchange) {
        try {
            return exchange.parameters().flag("onlyStatus", true);
        } catch (HttpError malformed) {
            access.authorizeAll(exchange.caller(), Role.OPERATE, exchange.action());
            throw malformed;
        }
    }

    private ObjectNode numbers(Exchange exchange) {
        access.authorizeAll(exchange.caller(), Role.OPERATE, "GetServer");
        var stats = serverOperations.counters(Counters.Exporter.NONE).summary();
        Collection<Client> clients = clientOperations.clientsAfter(exchange.caller(), "");
        int connections = (int)
                clients.stream().filter(ConnectionBasedClient.class::isInstance).count();
        int persistent = (int) clients.stream()
                .filter(client -> client instanceof IpPortBasedClient address && !address.isEphemeral())
                .count();
        Runtime runtime = Runtime.getRuntime();
        return object().put("status", status())
                .put("serviceCount", stats.getServices())
                .put("instanceCount", stats.getClaims())
                .put("subscribeCount", stats.getSubscriptions())
                .put("responsibleInstanceCount", stats.getClaims())
                .put("clientCount", stats.getClients() + persistent)
                .put("connectionBasedClientCount", connections)
                .put("ephemeralIpPortClientCount", Math.max(0, stats.getClients() - connections))
                .put("persistentIpPortClientCount", persistent)
                .put("responsibleClientCount", stats.getClients() + persistent)
                .put("load", ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage())
                .put("mem", (double) (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory());
    }

    private String status() {
        String declared = switches.status();
        if (declared != null) {
            return declared;
        }
        return switch (state.get()) {
            case STARTING -> "STARTING";
            case READY -> "UP";
            case STOPPING, UNRESPONSIVE, REMOVED -> "DOWN";
        };
    }

    /** A member of the cluster. */
    private record Member(
            String ip, int port, String state, String address, int failAccessCnt, Map<String, String> extendInfo) {

        static Member of(String ip, int port, String state) {
            return new Member(ip, port, state, Text.address(ip, port), 0, Map.of());
        }

        static Member self(Exchange exchange) {
            InetSocketAddress local = exchange.local();
            return of(InetAddresses.toAddrString(local.getAddress()), local.getPort(), "UP");
        }

        static Member of(MemberView member) {
            return of(
                    member.info().host(),
                    member.info().port(),
                    switch (member.state()) {
                        case SELF, CONNECTED -> member.isUsable() ? "UP" : "STARTING";
                        case COPYING -> "STARTING";
                        case LOST, ENDED -> "DOWN";
                    });
        }
    }

    /** The servers of the cluster, as far as their main port is known; without a cluster this one. */
    private List<Member> all(Exchange exchange) {
        List<MemberView> all = members.all();
        return all.isEmpty()
                ? List.of(Member.self(exchange))
                : all.stream()
                        .filter(member -> member.info().port() > 0)
                        .map(Member::of)
                        .toList();
    }

    public void members(Exchange exchange) {
        exchange.data(Map.of("servers", all(exchange)));
    }

    void memberList(Exchange exchange) {
        exchange.data(all(exchange));
    }

    /** The members whose addresses begin with a keyword; all if there is none. */
    void membersByKeyword(Exchange exchange) {
        String keyword = exchange.parameters().text("keyword", "");
        List<Member> found = all(exchange).stream()
                .filter(member -> member.address().startsWith(keyword))
                .toList();
        exchange.data(exchange.api() == NacosApi.WRAPPED ? found : new ErrorCode.Reply(200, null, found));
    }

    /** The addresses of the servers that can be used, one in each line, as Nacos clients read them from an endpoint. */
    void addresses(Exchange exchange) {
        exchange.text(
                200,
                all(exchange).stream()
                        .filter(member -> member.state().equals("UP"))
                        .map(member -> member.address() + '\n')
                        .collect(Collectors.joining()));
    }

    static String ownAddress(Exchange exchange) {
        return Member.self(exchange).address();
    }

    void self(Exchange exchange) {
        exchange.data(Member.self(exchange));
    }

    void selfWithCode(Exchange exchange) {
        exchange.data(new ErrorCode.Reply(200, null, Member.self(exchange)));
    }

    /** The state of this member. */
    void health(Exchange exchange) {
        exchange.data(exchange.api() == NacosApi.WRAPPED ? status() : new ErrorCode.Reply(200, null, status()));
    }

    /** The leader of the durable log as Nacos 1 names it: JSON in a text. */
    void leader(Exchange exchange) {
        exchange.data(Map.of(
                "leader",
                peers(exchange).stream()
                        .filter(peer -> peer.get("state").asText().equals("LEADER"))
                        .map(ObjectNode::toString)
                        .findAny()
                        .orElse("null")));
    }

    void raftState(Exchange exchange) {
        exchange.data(Map.of("services", registry.stats().services(), "peers", peers(exchange)));
    }

    /** A server alone leads itself. */
    private List<ObjectNode> peers(Exchange exchange) {
        DurableLogView log = durableLog.get();
        BiFunction<Member, Boolean, ObjectNode> peer = (member, isLeader) -> object().put("ip", member.address())
                .put("term", log.term())
                .put("state", isLeader ? "LEADER" : "FOLLOWER");
        List<MemberView> all = members.all();
        return all.isEmpty()
                ? List.of(peer.apply(Member.self(exchange), true))
                : all.stream()
                        .map(each -> peer.apply(Member.of(each), each.name().equals(log.leader())))
                        .toList();
    }

    /** The member that is responsible for a client: this one. */
    public void responsible(Exchange exchange) {
        exchange.data(Map.of("responsibleServer", ownAddress(exchange)));
    }

    public void greeting(Exchange exchange) {
        exchange.data(Map.of(
                "msg",
                "Hello! I am Roster and healthy! local port:" + exchange.local().getPort()));
    }

    public void selectorTypes(Exchange exchange) {
        exchange.data(new ErrorCode.Reply(200, null, SELECTORS));
    }

    public void selectorTypesWrapped(Exchange exchange) {
        exchange.data(SELECTORS);
    }

    /** The types of active health checks. */
    public void healthCheckers(Exchange exchange) {
        exchange.data(CHECKERS);
    }

    /** The generators of ids: none. */
    void idGenerators(Exchange exchange) {
        exchange.data(List.of());
    }

    /** The properties that clients and consoles read before they log in. Anonymous callers do not get the commit. */
    void state(Exchange exchange) {
        boolean isAnonymous =
                access.isOn() && exchange.caller().authenticatedName().isEmpty();
        exchange.data(object().put("version", isAnonymous ? identity.release() : identity.version())
                .put("startup_mode", members.all().isEmpty() ? "standalone" : "cluster")
                // Neither naming nor configurations alone.
                .putNull("function_mode")
                .put("auth_enabled", Boolean.toString(access.isOn()))
                .put("auth_system_type", "")
                .put("login_page_enabled", "false")
                .put("server_port", Integer.toString(exchange.local().getPort())));
    }
}
