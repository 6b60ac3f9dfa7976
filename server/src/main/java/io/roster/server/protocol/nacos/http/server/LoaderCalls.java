// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;
import static io.roster.server.security.principal.Permission.OPERATE_ALL;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.HostAndPort;
import com.google.common.primitives.Doubles;
import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.security.AccessControl;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Router;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections of Nacos clients on gRPC, which operators move to other servers, as before maintenance. Thread: any. */
final class LoaderCalls {
    /** By how much a server may have more connections than the average, unless the request says otherwise. */
    private static final double TOLERANCE = 0.1;

    private final RouteGroups groups;
    private final AccessControl access;
    private final Members members;
    private final StreamLimits streamLimits;
    private final ClientOperations clientOperations;
    private final ClientMover mover;

    LoaderCalls(
            RouteGroups groups,
            AccessControl access,
            Members members,
            StreamLimits streamLimits,
            ClientOperations clientOperations,
            ClientMover mover) {
        this.groups = groups;
        this.access = access;
        this.members = members;
        this.streamLimits = streamLimits;
        this.clientOperations = clientOperations;
        this.mover = mover;
    }

    void addTo(Router router, String contextPath) {
        groups.below(router, contextPath + "/v2/core/loader", NacosApi.OTHER)
                .get("/current", OPERATE_ALL, this::current)
                .get("/cluster", OPERATE_ALL, this::cluster)
                .get("/reloadCurrent", OPERATE_ALL, this::keep)
                .get("/reloadClient", OPERATE_ALL, this::moveOne)
                .get("/smartReloadCluster", OPERATE_ALL, this::balance);
        groups.below(router, contextPath + "/v3/admin/core/loader", NacosApi.WRAPPED)
                .get("/current", OPERATE_ALL, this::current)
                .get("/cluster", OPERATE_ALL, this::cluster)
                .post("/reloadCurrent", OPERATE_ALL, this::keep)
                .post("/reloadClient", OPERATE_ALL, this::moveOne)
                .post("/smartReloadCluster", OPERATE_ALL, this::balance);
    }

    private List<Client> connected(Exchange exchange) {
        return clientOperations.clientsAfter(exchange.caller(), "").stream()
                .filter(client -> client instanceof ConnectionBasedClient stream
                        && stream.disconnectedAtMs() == null
                        && client.info().protocol().equals("nacos"))
                .toList();
    }

    private void current(Exchange exchange) {
        ObjectNode all = object();
        connected(exchange).stream()
                .limit(Page.MAX_SIZE)
                .forEach(client -> all.putObject(client.id())
                        .put("traced", false)
                        .putObject("metaInfo")
                        .put("connectionId", client.id())
                        .put("connectType", "GRPC")
                        .put("clientIp", client.info().ownHost())
                        .put("remoteIp", Text.host(client.info().address()))
                        .put("version", client.info().sdk())
                        .put("appName", client.info().app())
                        .put("createTime", client.info().connectedAtMs())
                        .putPOJO("labels", client.info().labels()));
        exchange.data(all);
    }

    /** The gRPC streams of each server that accepts clients, by the address of its main port. */
    private Map<String, Integer> streams(Exchange exchange) {
        Map<String, Integer> streams = new LinkedHashMap<>();
        List<MemberView> all = members.all();
        if (all.isEmpty()) {
            streams.put(NacosServerCalls.ownAddress(exchange), streamLimits.count());
        }
        all.stream()
                .filter(MemberView::isUsable)
                .map(MemberView::info)
                .forEach(info -> streams.put(Text.address(info.host(), info.port()), info.streams()));
        return streams;
    }

    private static IntSummaryStatistics summary(Map<String, Integer> streams) {
        return streams.values().stream().mapToInt(Integer::intValue).summaryStatistics();
    }

    private void cluster(Exchange exchange) {
        Map<String, Integer> streams = streams(exchange);
        IntSummaryStatistics all = summary(streams);
        int memberCount = Math.max(1, members.all().size());
        ObjectNode answer = object().put("memberCount", memberCount)
                .put("metricsCount", streams.size())
                .put("completed", streams.size() == memberCount)
                .put("max", all.getMax())
                .put("min", all.getMin())
                .put("avg", (int) all.getAverage())
                .put("threshold", Double.toString(Math.floor(all.getAverage()) * (1 + TOLERANCE)))
                .put("total", all.getSum());
        streams.forEach((address, count) -> {
            ObjectNode server = answer.withArray("detail").addObject().put("address", address);
            if (exchange.api() == NacosApi.WRAPPED) {
                server.put("sdkConCount", count).put("conCount", count);
            } else {
                server.putObject("metric").put("sdkConCount", count.toString()).put("conCount", count.toString());
            }
        });
        exchange.data(answer);
    }

    /** Moves all connections but {@code count}. */
    private void keep(Exchange exchange) {
        exchange.parameters().required("count");
        move(
                exchange,
                connected(exchange).stream().skip(exchange.parameters().number("count", 0, 0, Integer.MAX_VALUE)));
    }

    private void moveOne(Exchange exchange) {
        String id = exchange.parameters().required("connectionId");
        move(exchange, connected(exchange).stream().filter(client -> client.id().equals(id)));
    }

    /** Moves what this server has above the average. */
    private void balance(Exchange exchange) {
        Double tolerance = Doubles.tryParse(exchange.parameters().text("loaderFactor", Double.toString(TOLERANCE)));
        if (tolerance == null || !(tolerance >= 0)) {
            throw HttpError.illegal("loaderFactor", "the value should be a number of at least 0.");
        }
        Map<String, Integer> streams = streams(exchange);
        double excess = streamLimits.count() - Math.ceil(summary(streams).getAverage() * (1 + tolerance));
        move(exchange, connected(exchange).stream().limit(streams.size() > 1 ? (long) Math.max(0, excess) : 0));
    }

    private void move(Exchange exchange, Stream<Client> clients) {
        if (exchange.isRead() && exchange.isFromBrowser()) {
            throw NacosError.of(
                    403,
                    ErrorCode.ACCESS_DENIED,
                    "a web page cannot redirect clients with GET; use POST in version 3 of the API");
        }
        Set<String> ids = clients.map(Client::id).collect(Collectors.toUnmodifiableSet());
        mover.move(ids, target(exchange.parameters().find("redirectAddress")));
        access.auditOperation(exchange.caller(), exchange.action(), ids.size() + " clients", "OK");
        exchange.data("success");
    }

    private static @Nullable HostAndPort target(@Nullable String address) {
        try {
            if (address == null) {
                return null;
            } else if (Text.isName(address) && HostAndPort.fromString(address).hasPort()) {
                return HostAndPort.fromString(address);
            }
        } catch (IllegalArgumentException malformed) {
            // Refused below, like one without a port.
        }
        throw HttpError.illegal("redirectAddress", "the value should be host:port.");
    }
}
