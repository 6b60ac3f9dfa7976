// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.net.HostAndPort;
import io.grpc.Status;
import io.roster.server.client.ClientNetwork;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.GracePeriods;
import io.roster.server.config.ListenerSession;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.grpc.NacosSubscriptions.Subscription;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.push.Fanout;
import io.roster.server.push.OutboundStream;
import io.roster.server.push.Outbox;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.grpc.EncodedMessage;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of a client that has set up its connection. It holds the subscriptions, detects a client that no longer
 * answers, and ends the client. Confined to one push loop, except for {@link #onLoop} and {@link #end}, which any
 * thread may call.
 */
final class NacosSession implements OutboundStream {

    private static final Logger log = LoggerFactory.getLogger(NacosSession.class);

    /** How long a client has to connect to another server; some never do. See {@link #leavingMs}. */
    private static final long LEAVING_MS = 2_000;

    /** How long a client has to connect again, and to repeat its subscriptions after that. */
    private static final long RECONNECT_MS = 10_000;

    /** How long its instances stay after that: clients register them again within 3 s. */
    private static final long REDO_MS = 5_000;

    /**
     * How long a subscription gets no push after its response. Clients handle the two on different threads, and the older
     * list can win if they arrive together. Nacos avoids that by delaying every push by this time.
     */
    private static final long FIRST_PUSH_DELAY_MS = 500;

    private final SessionParts parts;
    private final SharedSessionState shared;
    private final NacosConnection connection;
    private final ConnectionBasedClient client;
    private final ConnectionStart start;
    private final Fanout fanout;
    private final EventLoop loop;
    private final GrpcOutboundStream out;
    private final Outbox outbox;

    private final NacosSubscriptions subscriptions;
    private final PendingAcks pendingAcks = new PendingAcks();
    private final ClientDetection detection = new ClientDetection();
    private final FuzzyWatches watches;
    private final ConfigListening configs;
    private final FuzzyWatches configWatches;
    private final SessionLogins logins;
    private final ClientMove move;
    private boolean hasEnded;

    /** Null once it is decided whether the client is asked to move, until this server works again. */
    private RedirectedClients.@Nullable History history;

    /** Null unless a registration or a subscription was refused for its token. */
    private @Nullable RefusedToken refused;

    /** Whether the server has decided that the client must connect again. Read by any thread. */
    private volatile boolean isReplaced;

    NacosSession(
            SessionParts parts,
            SharedSessionState shared,
            NacosConnection connection,
            ConnectionBasedClient client,
            ConnectionStart start,
            Fanout fanout,
            GrpcOutboundStream out) {
        this.parts = parts;
        this.shared = shared;
        this.connection = connection;
        this.client = client;
        this.start = start;
        this.fanout = fanout;
        this.loop = fanout.loop();
        this.out = out;
        this.outbox = fanout.open(client, shared.lists(), this);
        this.subscriptions = new NacosSubscriptions(parts.registry().budgets().heap(), client);
        outbox.confirmBy((service, view) -> pendingAcks.receipt(new PendingAcks.ListKey(service, view)));
        this.watches = new FuzzyWatches(parts, shared.watches(), loop, out);
        this.configs =
                new ConfigListening(parts, loop, out, connection, client.info().labels());
        this.configWatches = new FuzzyWatches(parts, shared.configWatches(), loop, out);
        this.logins = new SessionLogins(parts.access().openCalls(), revoked -> loop.execute(() -> onRevoked(revoked)));
        this.move = new ClientMove(loop, configs::isListenDue);
        this.history = shared.redirected().onHandshake(start);
        shared.keepAlive(fanout).add(this);
    }

    ConnectionBasedClient client() {
        return client;
    }

    EventLoop loop() {
        return loop;
    }

    FuzzyWatches watches() {
        return watches;
    }

    FuzzyWatches configWatches() {
        return configWatches;
    }

    ConfigListening configs() {
        return configs;
    }

    /** Any thread. */
    ClientMove move() {
        return move;
    }

    /** Runs a task on the session's loop. Any thread. */
    void onLoop(Runnable task) {
        loop.run(task);
    }

    SessionLogins logins() {
        return logins;
    }

    /** Its instances stay for a moment, since a client that can log in again registers them on its next connection. */
    private void onRevoked(RegistryException revoked) {
        if (!hasEnded) {
            isReplaced = true;
            out.close(revoked);
            end(CloseReason.GRACEFUL, revoked.text());
        }
    }

    /** The client has sent something. */
    void touch() {
        client.touch(loop.nowMs());
    }

    /** The client subscribes to services, or queries them. */
    void onRead() {
        start.onRead(loop.nowMs());
    }

    void onRegister(InstanceKey instance) {
        start.onRegister(instance);
    }

    /**
     * Subscribes to a service. The server pushes the list a moment after the response, because clients that subscribe
     * again after a reconnect ignore the response. If the same subscription exists already, it pushes only changes.
     *
     * @param answer receives the current list before anything is pushed
     */
    void subscribe(
            ServiceName service, View view, String clusters, Caller caller, Consumer<EncodedServiceInfo> answer) {
        Subscription wanted = new Subscription(view, clusters, caller);
        subscriptions.checkRoom(service, wanted);
        Registry registry = parts.registry();
        ServiceSnapshot now = registry.lists().forClient(registry.snapshot(service), view, client);
        EncodedServiceInfo list = shared.lists().full(now, view);
        list.checkLength();
        if (hasEnded) {
            // Nothing would end the subscription. The client repeats it on its next connection.
            answer.accept(list);
            return;
        }
        long first = mayKeepEarlierList() ? Outbox.HAVE_EARLIER_EPOCH : Outbox.HAVE_NOTHING;
        long have = subscriptions.of(service).contains(wanted) ? now.revision() : first;
        outbox.subscribe(service, view, have, revision -> {
            subscriptions.put(service, wanted);
            outbox.hold(service, view, FIRST_PUSH_DELAY_MS);
            answer.accept(list);
        });
    }

    /**
     * Whether the client may have a complete list from before a restart, which a push would replace by an incomplete one. The
     * Java client ignores the response when it repeats its subscriptions, and nothing but their time marks them as repeated.
     *
     * <p>A lookup that comes before that repetition subscribes by itself, and stores the response
     * ({@code NacosNamingService.tryToSubscribe} in 2.5.1). Its client then has an incomplete list until lists are complete.
     * A repetition, a lookup and a new subscriber send the same request, and each remedy harms one of them:
     *
     * <ul>
     *   <li>A push shrinks the list of a client that has ignored the response, such as Dubbo's.
     *   <li>After an error, a new subscriber throws an exception. After a response without hosts, a lookup fails.
     *   <li>A response under another service name leaves the stored list alone, but a new listener gets no list.
     * </ul>
     */
    private boolean mayKeepEarlierList() {
        return parts.registry().lists().states().isIncomplete()
                && isJavaClient()
                && start.ageMs(loop.nowMs()) < RECONNECT_MS;
    }

    /** Any thread. */
    boolean isJavaClient() {
        return client.info().sdk().startsWith("Nacos-Java-Client");
    }

    /**
     * A Java client always reconnects when it is asked, but may be slow. If its stream ends meanwhile, it reconnects a
     * second time, and can forget a registration that it repeats between the two.
     */
    private long leavingMs() {
        return isJavaClient() ? RECONNECT_MS : LEAVING_MS;
    }

    /**
     * Ends a subscription; has no effect if there is none.
     *
     * @param clusters the clusters as in the subscription
     */
    void unsubscribe(ServiceName service, String clusters) {
        for (View view : subscriptions.remove(service, clusters)) {
            outbox.unsubscribe(service, view);
            pendingAcks.forget(new PendingAcks.ListKey(service, view));
        }
    }

    @Override
    public void disconnect(String reason) {
        out.disconnect(reason);
    }

    /**
     * Permissions have changed: ends the subscriptions whose callers may no longer read the service. The client would not
     * notice that, and would miss all later changes even if it gets the permission back. So it is asked to connect again,
     * and then subscribes again.
     */
    void reauthorize() {
        boolean isRefused = false;
        for (Map.Entry<ServiceName, List<Subscription>> each : subscriptions.all()) {
            for (Subscription subscription : each.getValue()) {
                try {
                    parts.access().authorize(subscription.caller(), Role.READ, each.getKey(), "subscribe");
                } catch (RegistryException refusal) {
                    log.debug("{} is unsubscribed: {}", client, refusal.getMessage());
                    unsubscribe(each.getKey(), subscription.clusters());
                    isRefused = true;
                }
            }
        }
        watches.reauthorize();
        configWatches.reauthorize();
        if (isRefused) {
            askToReconnect(null, RECONNECT_MS, "its permissions have changed");
        }
    }

    @Override
    public boolean isReady() {
        return out.isReady();
    }

    /** Pushes a list; the client must acknowledge it. */
    @Override
    public void send(Object message) {
        EncodedServiceInfo list = (EncodedServiceInfo) message;
        if (list.isTooLong()) {
            // The client would lose its connection, and its own instances with it.
            log.warn(
                    ClientNetwork.logMarker(client.info().address()),
                    "{} does not get the list of {}: it is too large for Nacos clients (over {} bytes)",
                    client,
                    list.service(),
                    EncodedServiceInfo.MAX_BYTES);
            pendingAcks.refuse(list);
            return;
        }
        for (Subscription subscription : subscriptions.of(list.service())) {
            if (subscription.view().equals(list.view())) {
                pendingAcks.add(list, loop.nowMs());
                out.send(list.pushTo(subscription.clusters()));
            }
        }
    }

    @Override
    public boolean hasRoomFor(Object message) {
        return out.hasRoomFor(message);
    }

    /** The client has acknowledged a message of the server. */
    void onAck(PushAckBody ack) {
        if (ack.isSuccess()) {
            pendingAcks.remove(ack.requestId());
            outbox.onReceipt();
        }
    }

    void onWritable() {
        outbox.onReady();
        watches.onWritable();
        configWatches.onWritable();
    }

    void endStartupGrace() {
        watches.endStartupGrace();
    }

    /**
     * Pushes lists again that were not acknowledged in time, and checks whether the client is alive. Called every
     * second.
     */
    void check(long nowMs) {
        for (PendingAcks.ListKey list : pendingAcks.removeOverdue(nowMs)) {
            if (subscriptions.has(list.service(), list.view())) {
                outbox.subscribe(list.service(), list.view(), Outbox.HAVE_NOTHING, revision -> {});
            }
        }
        configs.check();
        if (refused != null && !isReplaced && refused.mayBeRenewed(nowMs)) {
            askToReconnect(null, leavingMs(), "it must repeat the requests that were rejected because of its token");
        }
        if (!isReplaced && logins.mayHaveLoggedIn(parts.access().anonymous(), nowMs)) {
            askToReconnect(null, leavingMs(), "it must repeat its anonymous requests with its login");
        }
        redirect(nowMs);
        if (!out.isReady()) {
            fanout.slowConsumers().add(this);
        }
        switch (detection.check(nowMs, client.lastActiveMs())) {
            case ALIVE -> {}
            case PROBE -> out.send(request("ClientDetectionRequest", json -> {}));
            case LOST ->
                close(CloseReason.LOST, "it sent nothing for 20 s, and then did not respond to a probe within 5 s");
        }
    }

    /**
     * The client tries the next address of its list, and comes back if no other member responds. A new connection gets
     * some time first, because a slow move can fail the calls with which an application starts.
     */
    private void redirect(long nowMs) {
        String reason = parts.clients().situation().redirectReason();
        if (reason.isEmpty()) {
            history = RedirectedClients.History.NOT_ASKED;
        } else if (history != null && !isReplaced && start.ageMs(nowMs) >= RECONNECT_MS) {
            if (shared.redirected().tryAsk(start, history)) {
                askToReconnect(null, leavingMs(), reason);
            }
            history = null;
        }
    }

    /**
     * Asks the client to connect to another server, and closes the stream soon after. If there is no other server, a Java client
     * is not asked. It would reconnect once for the request and again for the end of its stream, and can lose what it registers
     * between the two.
     */
    void reset() {
        if (isJavaClient() && !parts.hasAnotherServer()) {
            isReplaced = true;
            close(CloseReason.GRACEFUL, "the server is stopping");
        } else {
            askToReconnect(null, leavingMs(), "the server is stopping");
        }
    }

    /** The port is about to close, so the client must leave now. Its open calls would delay the stop. */
    void drain() {
        reset();
        move.finish();
    }

    /** An operator wants the client to connect again: to this server or, with null, to any other one. */
    void redirect(@Nullable HostAndPort server) {
        askToReconnect(server, leavingMs(), "an operator has redirected it to another server");
    }

    /** A registration or a subscription was refused because its token is not valid. */
    void onRefused(String token) {
        LoginService logins = parts.access().logins();
        if (refused == null && logins != null) {
            refused = RefusedToken.of(logins, token, connection.peer().host(), loop.nowMs());
        }
    }

    /**
     * Asks the client to reconnect, and later ends its stream, which also moves the clients that ignore the request.
     * Only the first call has an effect: a second request would make the client leave its next connection, whose server
     * is not prepared.
     *
     * @param next only an address that an operator gave, because the Go client 2.3.5 retries it for ever; with null, the client
     *     takes the next address of its own list
     */
    private void askToReconnect(@Nullable HostAndPort next, long withinMs, String reason) {
        if (isReplaced) {
            return;
        }
        // Its next server may not have its registrations yet when this stream ends.
        isReplaced = true;
        if (next == null && client.info().sdk().startsWith("Nacos-Go-Client") && parts.hasAnotherServer()) {
            // It would ignore the request, but it switches as soon as its stream ends.
            loop.execute(() -> close(CloseReason.GRACEFUL, reason));
            return;
        }
        Runnable ask = () -> {
            out.send(request("ConnectResetRequest", json -> {
                if (next != null) {
                    json.writeStringField("serverIp", next.getHost());
                    json.writeStringField("serverPort", Integer.toString(next.getPort()));
                }
            }));
            loop.after(withinMs, () -> close(CloseReason.GRACEFUL, reason));
        };
        if (isJavaClient()) {
            move.begin(ask);
        } else {
            ask.run();
        }
    }

    /**
     * A request to the client.
     *
     * @param fields writes further fields
     */
    private EncodedMessage request(String type, NacosJson.Fields fields) {
        return Payloads.request(type, "internal", parts.requestIds().get(), json -> {
            fields.write(json);
            json.writeStringField("connectionId", connection.id());
        });
    }

    private void close(CloseReason reason, String message) {
        out.close(Status.UNAVAILABLE.withDescription(message));
        end(reason, message);
        move.finish();
    }

    /** The stream or its connection has ended, whichever comes first. Any thread. */
    void end(CloseReason reason, String message) {
        move.onStreamEnded();
        connection.close(this);
        start.end();
        GracePeriods grace = parts.clients().gracePeriods();
        if (isReplaced) {
            grace.onStreamReplaced(client, loop, REDO_MS, message);
        } else if (grace.isAfterPause(loop) || (reason == CloseReason.LOST && grace.isExpected(client, loop))) {
            // A client that leaves a paused server for another one closes its stream in order, too.
            grace.onStreamLost(client, null, loop, message);
        } else {
            // The client drops a replaced connection right after closing its stream, so the server may see either.
            grace.onStreamEnded(
                    client,
                    reason,
                    loop,
                    REDO_MS,
                    () -> shared.nextConnections().isAwaited(client, start),
                    message);
        }
        boolean hasLeft = isReplaced || connection.isClosedByClient();
        ListenerSession.End ending = ending(reason);
        onLoop(() -> cleanUp(hasLeft ? CloseReason.GRACEFUL : reason, ending));
    }

    private ListenerSession.End ending(CloseReason reason) {
        if (isReplaced || parts.clients().gracePeriods().isAfterPause(loop)) {
            return ListenerSession.End.BY_SERVER;
        }
        return reason == CloseReason.GRACEFUL || connection.isClosedByClient()
                ? ListenerSession.End.ORDERLY
                : ListenerSession.End.BROKEN;
    }

    private void cleanUp(CloseReason reason, ListenerSession.End ending) {
        if (!hasEnded) {
            hasEnded = true;
            shared.keepAlive(fanout).remove(this);
            outbox.close(reason);
            logins.close();
            watches.close();
            configs.close(ending);
            configWatches.close();
            subscriptions.clear();
            if (isReplaced) {
                // The Python client leaves its old connection open. Until it has switched, any call would open it
                // again.
                loop.after(RECONNECT_MS, connection::closeIfUnused);
            }
        }
    }

    /** Encodes a list for a response. All sessions and their pushes share the bytes. */
    EncodedServiceInfo encode(ServiceSnapshot list, View view) {
        return shared.lists().full(list, view);
    }
}
