// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.RisingClock;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.model.ServiceInfo;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.http.BoundedBytes;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.Json;
import io.roster.server.transport.http.Parameters;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queries of consumers for the list of a service. Equal requests share one encoded list. Thread: any. */
final class ListCalls {

    private final Registry registry;
    private final AccessControl access;
    private final ClientManager clients;
    private final RisingClock clock;
    private final QueryCounts queries;
    private final FormReader reader;
    private final Switches switches;
    private final UdpPush udp;

    ListCalls(
            Registry registry,
            AccessControl access,
            ClientManager clients,
            RisingClock clock,
            QueryCounts queries,
            FormReader reader,
            Switches switches,
            UdpPush udp) {
        this.registry = registry;
        this.access = access;
        this.clients = clients;
        this.clock = clock;
        this.queries = queries;
        this.reader = reader;
        this.switches = switches;
        this.udp = udp;
    }

    /** The key of an encoded answer among the values derived from a snapshot. */
    private record Key(HttpApi api, boolean isBare, String clusters, View view, long cacheMs) {}

    /** A list without its time; null if it is too large to be shared. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Encoded(byte @Nullable [] json) implements LargeValue {

        @Override
        public int bytes() {
            return json == null ? 0 : json.length;
        }
    }

    /**
     * Version 1. A request with {@code udpPort} also subscribes the client to pushes by UDP. Such a client replaces its
     * whole list with the response, so after a restart of the server it would drop instances that have not registered
     * again yet. While lists are incomplete, the server therefore rejects the request, and the
     * client keeps its list.
     */
    void list(Exchange exchange, ServiceName service) {
        Parameters parameters = exchange.parameters();
        String clusters = parameters.text("clusters", "");
        View view = reader.view(parameters, clusters);
        int udpPort = udpPort(exchange);
        if (udpPort > 0) {
            boolean unused = access.polled().onPoll(exchange.caller(), subscription(service));
            registry.lists().states().requireComplete();
        }
        // The exchange drops its parameters with the response.
        ClientInfo subscriber =
                udpPort > 0 ? InstanceCalls.clientInfo(exchange, exchange.host() + ':' + udpPort) : null;
        Caller caller = exchange.caller();
        ServiceSnapshot whole = registry.snapshot(service);
        ServiceSnapshot snapshot = answer(exchange, service, clusters, view, false);
        if (subscriber != null) {
            boolean isEmpty = snapshot.select(view, ListConsumer.Dialect.NACOS)
                    .instances()
                    .isEmpty();
            udp.subscribe(
                    new UdpPush.Target(exchange.peer().getAddress(), udpPort, service, clusters, view),
                    clients,
                    subscriber.reporting(parameters.text("clientIP", ""), ""),
                    new UdpPush.Poll(snapshot.revision(), isEmpty, access.readable(caller)),
                    whole);
        }
    }

    /** Whether a request of version 1 continues a subscription of its user. */
    boolean isOfSubscriber(Exchange exchange) {
        return udpPort(exchange) > 0
                && access.polled().has(exchange.caller(), subscription(reader.service(exchange.parameters())));
    }

    /** A browser cannot receive datagrams. A web page could direct them to another program of its visitor. */
    private static int udpPort(Exchange exchange) {
        return exchange.isFromBrowser() ? 0 : exchange.parameters().number("udpPort", 0, 0, 65_535);
    }

    private static String[] subscription(ServiceName service) {
        return new String[] {"service", service.namespace(), service.group(), service.name()};
    }

    /** Version 2. */
    void listOfCluster(Exchange exchange, ServiceName service) {
        String clusters = exchange.parameters().text("clusterName", "");
        answer(exchange, service, clusters, reader.view(exchange.parameters(), clusters), false);
    }

    /** Version 3: only the instances. */
    void listBare(Exchange exchange, ServiceName service) {
        String clusters = exchange.parameters().text("clusterName", "");
        answer(exchange, service, clusters, reader.view(exchange.parameters(), clusters), true);
    }

    private ServiceSnapshot answer(Exchange exchange, ServiceName service, String clusters, View view, boolean isBare) {
        registry.lists().states().rejectIfStale();
        queries.overHttp().increment();
        long nowMs = clock.nowMs();
        ServiceSnapshot snapshot = registry.lists()
                .query(
                        service,
                        view,
                        ListConsumer.Dialect.of("http", exchange.agent()),
                        () -> ClientHosts.of(
                                exchange.host(), exchange.parameters().text("clientIP", "")));
        Key key = new Key(exchange.api(), isBare, clusters, view, switches.cacheMs());
        Supplier<Encoded> encode = () -> encode(snapshot, key);
        // Requests for several clusters are rarely equal: their answers are not cached.
        boolean isCommon = clusters.indexOf(',') < 0;
        byte[] json = (isCommon ? snapshot.derived(view).get(key, encode) : encode.get()).json();
        long timeMs = snapshot.validAtMs(nowMs);
        if (json == null) {
            ServiceInfo info = info(snapshot, key);
            exchange.data(isBare ? info.hosts() : info.at(timeMs));
        } else {
            exchange.encodedJson(200, isBare ? json : ServiceInfo.withTime(json, timeMs));
        }
        return snapshot;
    }

    private Encoded encode(ServiceSnapshot snapshot, Key key) {
        ServiceInfo info = info(snapshot, key);
        Object list = key.isBare() ? info.hosts() : info;
        Object body = key.api() == NacosApi.WRAPPED ? ErrorCode.Reply.success(list) : list;
        return new Encoded(BoundedBytes.encode(ResponseSize.SHARED_BYTES, json -> Json.write(body, json)));
    }

    private ServiceInfo info(ServiceSnapshot snapshot, Key key) {
        return ServiceInfo.of(snapshot, key.view(), key.clusters(), key.cacheMs(), reader.limits());
    }
}
