// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.roster.proto.cluster.v1.FindConnectionsRequest;
import io.roster.proto.cluster.v1.FindConnectionsResponse;
import io.roster.proto.cluster.v1.RecentConnection;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.GracePeriods;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.state.Registration;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells a reconnect from a shutdown. A Nacos client closes its stream in the same way for both, and sends nothing that
 * identifies it across connections. But for a reconnect, it has opened its next connection first, to any member
 * ({@code RpcClient.reconnect}, Nacos 2.5.1). That connection
 *
 * <ul>
 *   <li>has begun after the closed one, and within the last seconds,
 *   <li>reports the same host, version and labels, and
 *   <li>has done nothing yet, or has only begun to repeat what the closed one did.
 * </ul>
 *
 * <p>A client that starts on the same host can look the same. Then a shutdown has the grace period of a reconnect. Thread: any;
 * the table is guarded by this object's monitor.
 */
final class NextConnections {
    /** The client closes its former stream right after the handshake, but a busy client or server can be seconds late. */
    private static final long RECENT_MS = 5_000;

    /** An overloaded member needs time to answer. A frozen one delays a shutdown by this much, until it counts as silent. */
    private static final long ANSWER_MS = 2_000;

    /** More connections than this within {@link #RECENT_MS} are not remembered. */
    private static final int MAX_RECENT = 100_000;

    /** The connections of one host in an answer. */
    private static final int MAX_FOUND = 100;

    private static final MethodDescriptor<FindConnectionsRequest, FindConnectionsResponse> FIND =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(FindConnectionsRequest.getDefaultInstance()),
                            ProtoUtils.marshaller(FindConnectionsResponse.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("roster.cluster.v1.Nacos/FindConnections")
                    .build();

    private final GracePeriods gracePeriods;
    private final EventLoop loop;
    private final Question<FindConnectionsRequest, FindConnectionsResponse> question;

    /** By host, the oldest first. */
    private final ListMultimap<String, ConnectionStart> recent = ArrayListMultimap.create();

    NextConnections(GracePeriods gracePeriods, OtherServers others, EventLoop loop) {
        this.gracePeriods = gracePeriods;
        this.loop = loop;
        this.question = Question.of(others, FIND, request -> CompletableFuture.completedFuture(findHere(request)));
    }

    /** A client has sent its first request. Clients before 2.3 do not wait for the response to the handshake that follows. */
    void onServerCheck(NacosConnection connection, String clientIp) {
        String host = ClientHosts.of(connection.peer().host(), clientIp).own();
        ConnectionStart start = new ConnectionStart(host, null, loop.nowMs());
        if (connection.check(start)) {
            remember(start);
        }
    }

    /** A client has sent its handshake. Called before the response. */
    ConnectionStart onHandshake(ClientInfo client) {
        ConnectionStart start = new ConnectionStart(client.ownHost(), handshake(client), loop.nowMs());
        remember(start);
        return start;
    }

    /**
     * Whether the instances of a client whose stream has ended must wait for its next connection. Other members are asked only if
     * this one has none.
     */
    CompletableFuture<Boolean> isAwaited(ConnectionBasedClient client, ConnectionStart closed) {
        FindConnectionsRequest request = FindConnectionsRequest.newBuilder()
                .setHost(closed.host())
                .setHandshake(handshake(client.info()))
                .build();
        List<Registration> registrations =
                client.registrations().stream().map(each -> (Registration) each).toList();
        Set<String> addresses = registrations.stream()
                .map(each -> ConnectionStart.address(each.sent().key()))
                .collect(Collectors.toSet());
        Predicate<FindConnectionsResponse> hasNext =
                found -> found.getConnectionsList().stream().anyMatch(next -> continues(next, closed, addresses));
        if (hasNext.test(findHere(request))) {
            return CompletableFuture.completedFuture(!registrations.stream().allMatch(Registration::wasReplaced));
        }
        // A member that is overloaded cannot tell. During a failover, a reconnect is likely.
        return question.askOthersWithin(request, ANSWER_MS)
                .thenApply(answers -> answers.values().stream().anyMatch(hasNext)
                        || (!answers.failed().isEmpty() && gracePeriods.isExpected(client, loop)));
    }

    private boolean continues(RecentConnection next, ConnectionStart closed, Set<String> addresses) {
        boolean repeats = next.getFirstAddress().isEmpty()
                ? !next.getHasRead() || closed.hasRead()
                : addresses.contains(next.getFirstAddress());
        return repeats && next.getAgeMs() <= closed.ageMs(loop.nowMs());
    }

    /** The JDK specifies these hash codes, so all members get the same. */
    private static int handshake(ClientInfo client) {
        return Objects.hash(client.sdk(), client.labels());
    }

    private synchronized void remember(ConnectionStart start) {
        if (recent.size() < MAX_RECENT) {
            recent.put(start.host(), start);
            loop.after(RECENT_MS, () -> forget(start));
        }
    }

    private synchronized void forget(ConnectionStart start) {
        recent.remove(start.host(), start);
    }

    private synchronized FindConnectionsResponse findHere(FindConnectionsRequest request) {
        long nowMs = loop.nowMs();
        return FindConnectionsResponse.newBuilder()
                .addAllConnections(Lists.reverse(recent.get(request.getHost())).stream()
                        .filter(start -> start.mayFollow(request, nowMs))
                        .limit(MAX_FOUND)
                        .map(start -> start.describe(nowMs))
                        .toList())
                .build();
    }
}
