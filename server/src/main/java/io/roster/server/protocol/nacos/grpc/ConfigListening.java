// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.ConfigNames;
import io.roster.server.security.authentication.Standing;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configurations that a client listens to. The server notifies the client that one has changed, and the client reads it.
 * Until then, further changes wait: the Rust client can stop working when it is notified while it reads. Confined to the
 * session's loop.
 */
final class ConfigListening implements ListeningClients.Waiter {

    /** A client that has not read a changed configuration within this time is notified again. */
    private static final long READ_TIME_MS = 5_000;

    /** The time that a client needs for the response to its read. Then it is notified of the next change. */
    private static final long RESPONSE_TIME_MS = 50;

    /**
     * The most unchanged configurations that a client must read again; see {@link #nameAllOrNone}. If that took longer
     * than the time between two changes, it would never end.
     */
    private static final int MAX_UNCHANGED = 100;

    /** Notifications without a read. The Go client never says that it has stopped listening. */
    private static final int MAX_NOTIFICATIONS = 3;

    /** Configurations of one request that are compared in one slice: about a millisecond. */
    private static final int SLICE = 1_000;

    /** The label with the name of the client's application. */
    private static final String APP_LABEL = "AppName";

    private static final String APP_PREFIX = "app_";

    private final SessionParts parts;
    private final GrpcOutboundStream out;
    private final EventLoop loop;
    private final int port;
    private final String connectionId;
    private final Map<ConfigKey, Listener> listeners = new HashMap<>(0);

    /** Counts the memory of the listeners; null before the first one. */
    private Budget.@Nullable Reservation memory;

    /** Who has listened last; its permissions may change. Written by the loop. */
    private volatile Caller caller = new Caller(Principal.ANONYMOUS, "");

    /** Null until an operator asks for a report. */
    private @Nullable ClientReports reports;

    private boolean isClosed;

    /** With the user and the reported address of its last listen request. Written by the loop. */
    private volatile ConfigClient client;

    /** The last address that it has reported, and the parsed form: reads need not parse it again. */
    private String reportedIp = "";

    private ClientHosts reportedHosts;

    /** Whether it has read on this connection. A new process reads first; one that reconnects listens first. */
    private boolean hasRead;

    /** Whether the client was told of a change since its last listen request. A Java client then listens again. */
    private boolean isListenDue;

    /** Null before its first listener. Written by the loop. */
    private volatile @Nullable ListenerSession session;

    /** One configuration, with its name as the client writes it. */
    private static final class Listener {

        private ConfigBody.Listened name;

        /** Of the content that the client has. */
        private String md5;

        /** When the client has last named a content that it does not have from this connection. */
        private long mark;

        /** The MD5 of a content that is too long for this protocol; empty if there was none. The client is not notified of it. */
        private String tooLongMd5 = "";

        /** Whether the client knows that it must read the configuration again. */
        private boolean knowsOfChange;
        /** Whether the client keeps a content that this server may be missing or cannot replace. Compared each second. */
        private boolean isUnconfirmed;

        /** Whether it is unconfirmed, and this server was not known to be current at the comparison. */
        private boolean awaitsReadIndex;

        /** Before this time the client is not notified; 0 if it can be notified at once. */
        private long earliestMs;

        /** The notifications since the last change. */
        private int notifications;

        Listener(ConfigBody.Listened name, long mark) {
            this.mark = mark;
            this.name = name;
            this.md5 = name.md5();
        }
    }

    /**
     *
     * @param labels the labels that the client has sent
     */
    ConfigListening(
            SessionParts parts,
            EventLoop loop,
            GrpcOutboundStream out,
            NacosConnection connection,
            Map<String, String> labels) {
        this.parts = parts;
        this.loop = loop;
        this.out = out;
        this.port = connection.peer().port();
        this.connectionId = connection.id();
        Map<String, String> all = withoutPrefix(labels);
        this.client = new ConfigClient(
                "",
                all.getOrDefault(APP_LABEL, ""),
                ClientHosts.of(connection.peer().host()),
                "",
                all);
        this.reportedHosts = client.hosts();
    }

    /** The labels of an application have a prefix on the wire, which rules leave out. */
    private static Map<String, String> withoutPrefix(Map<String, String> sent) {
        Map<String, String> all = new HashMap<>(sent);
        sent.forEach((name, value) -> {
            if (name.startsWith(APP_PREFIX)) {
                all.putIfAbsent(name.substring(APP_PREFIX.length()), value);
            }
        });
        return Map.copyOf(all);
    }

    /** The client that has sent a request on this connection. */
    ConfigClient client(Caller sender, String ip) {
        ConfigClient known = client;
        String user = sender.authenticatedName();
        if (!ip.equals(reportedIp)) {
            reportedHosts = ClientHosts.of(known.hosts().trusted(), ip);
            reportedIp = Text.shown(ip);
        }
        return new ConfigClient(user, known.app(), reportedHosts, "", known.labels());
    }

    /**
     * Adds or removes listeners.
     *
     * @param isJavaClient see {@link #nameAllOrNone}
     * @param done receives the error if there is one, and the configurations that the client must read
     */
    void update(
            List<ConfigBody.Listened> named,
            boolean isListening,
            boolean isJavaClient,
            Caller caller,
            String ip,
            BiConsumer<@Nullable RegistryException, List<ConfigBody.Listened>> done) {
        isListenDue = false;
        if (isListening) {
            requireListened(caller, named.stream().map(this::key));
        }
        client = client(caller, ip);
        if (session == null) {
            boolean isResumed =
                    !hasRead && named.stream().anyMatch(each -> !each.md5().isEmpty());
            session = new ListenerSession(
                    connectionId, parts.registry().clock().rising().nowMs(), isResumed);
        }
        this.caller = caller;
        Predicate<ConfigKey> readable = parts.permissions().readable(caller);
        List<ConfigBody.Listened> changed = new ArrayList<>();
        Map<ConfigKey, Listener> others = new LinkedHashMap<>();
        AtomicReference<@Nullable RegistryException> refusal = new AtomicReference<>();
        loop.forEachInSlices(
                named.iterator(),
                SLICE,
                each -> {
                    ConfigKey key = isClosed || refusal.get() != null ? null : key(each);
                    if (key != null && !isListening) {
                        remove(key);
                    } else if (key != null && readable.test(key)) {
                        try {
                            Listener listener = add(key, each);
                            // After a failed read, clients would listen again at once.
                            if (hasChanged(key, listener) && !isWithheld(key)) {
                                listener.knowsOfChange = true;
                                changed.add(each);
                            } else if (isJavaClient && others.size() <= MAX_UNCHANGED) {
                                others.put(key, listener);
                            }
                        } catch (RegistryException full) {
                            refusal.set(full);
                        }
                    }
                },
                () -> {
                    if (refusal.get() == null && named.size() > 1 && others.size() <= MAX_UNCHANGED) {
                        refusal.set(nameAllOrNone(others, changed));
                    }
                    isListenDue |= refusal.get() == null && !changed.isEmpty();
                    done.accept(refusal.get(), changed);
                });
    }

    /**
     * Keeps a Java client from running callbacks between a response and its marking of the listeners that the response
     * has not named. If it reconnected meanwhile, as after a crash, it would never repeat those.
     *
     * <p>So a response with changes names the unchanged configurations too. The client reads them again, without a
     * callback, and its next request gets the confirmation. A change that still waits for the read index cannot be named,
     * and its notification could overtake the response. The request then fails, but its listeners stay. The client repeats
     * it at that notification, or after 5 s.
     *
     * @param others the request's listeners that are not in the response yet
     * @return why the request must fail, or null
     */
    private @Nullable RegistryException nameAllOrNone(
            Map<ConfigKey, Listener> others, List<ConfigBody.Listened> response) {
        if (others.values().stream().anyMatch(each -> each.awaitsReadIndex)) {
            // UNAVAILABLE would be an ErrorResponse, after which the client fails its other calls.
            return RegistryException.precondition(
                    "this server is checking that it has the latest changes; repeat the request");
        }
        if (!response.isEmpty()) {
            others.forEach((key, listener) -> {
                // For the others, a read would fail, or delete content that only the client has.
                if (!listener.isUnconfirmed && listener.tooLongMd5.isEmpty() && !isWithheld(key) && !isDenied(key)) {
                    listener.knowsOfChange = true;
                    response.add(listener.name);
                }
            });
        }
        return null;
    }

    boolean isListenDue() {
        return isListenDue;
    }

    /**
     * An outdated login keeps the configurations that it listens to, and gets no others.
     *
     * @throws RegistryException UNAUTHENTICATED if it names another one
     */
    void requireListened(Caller sender, Stream<@Nullable ConfigKey> named) {
        Standing standing = parts.access().authenticator().standing(sender);
        if (standing.isOutdated() && !named.allMatch(key -> key == null || listeners.containsKey(key))) {
            throw RegistryException.of(
                    RegistryException.Code.UNAUTHENTICATED,
                    (standing == Standing.EXPIRED ? ErrorText.TOKEN_EXPIRED : ErrorText.TOKEN_INVALID).of());
        }
    }

    private boolean isWithheld(ConfigKey key) {
        return parts.delivery().withholds(caller, parts.store().configs().resolve(key, client));
    }

    private boolean isDenied(ConfigKey key) {
        return parts.delivery().isDenied(caller, parts.store().configs().resolve(key, client));
    }

    /** The client has a new token, so it can read the secrets that were withheld. */
    void onNewLogin() {
        if (parts.access().authenticator().standing(caller).isOutdated()) {
            onSecretsChanged();
        }
    }

    /** The key of a configuration; null if the name is invalid. The other names of the request still count. */
    private @Nullable ConfigKey key(ConfigBody.Listened name) {
        try {
            return ConfigNames.key(parts.decoder(), name.tenant(), name.group(), name.dataId());
        } catch (RegistryException invalid) {
            return null;
        }
    }

    /** Adds a listener, or replaces what it has. */
    private Listener add(ConfigKey key, ConfigBody.Listened name) {
        Listener listener = listeners.get(key);
        if (listener == null) {
            int most = parts.registry().limits().subscriptionsPerClient();
            if (listeners.size() >= most) {
                throw RegistryException.exhausted("subscriptions-per-client", most, "listen to fewer configurations");
            }
            Budget.Reservation counted =
                    memory == null ? parts.listening().reservation(caller.authenticatedName()) : memory;
            memory = counted;
            counted.add(bytes(key));
            listener = new Listener(name, parts.returning().mark());
            listeners.put(key, listener);
            parts.endings().onListen(connectionId, key);
        } else if (!listener.md5.equals(name.md5())) {
            listener.mark = parts.returning().mark();
        }
        listener.name = name;
        listener.md5 = name.md5();
        listener.earliestMs = 0;
        listener.knowsOfChange = false;
        parts.listeningClients().add(key, this, name.md5());
        return listener;
    }

    private void remove(ConfigKey key) {
        Listener removed = listeners.remove(key);
        if (removed != null && memory != null) {
            parts.endings().add(key, ListenerSession.End.ORDERLY, () -> describe(key, removed.md5));
            memory.remove(bytes(key));
            parts.listeningClients().remove(List.of(key), this);
        }
    }

    /** The client's texts are kept as well as the key. */
    private static long bytes(ConfigKey key) {
        return 3 * key.bytes();
    }

    /** Whether the client must read a configuration again. */
    private boolean hasChanged(ConfigKey key, Listener listener) {
        ResolvedConfig wanted = parts.store().configs().resolve(key, client);
        String present = wanted.md5();
        boolean wasCurrent = parts.returning().readIndex().isCurrentAt(listener.mark);

        boolean mustRead = parts.delivery()
                .mustRead(caller, wanted, listener.md5, listener.mark, () -> loop.execute(() -> compareAgain(key)));
        listener.isUnconfirmed = !mustRead && !present.equals(parts.delivery().storedMd5(caller, wanted, listener.md5));
        listener.awaitsReadIndex = listener.isUnconfirmed && !wasCurrent;
        return mustRead
                && (present.isEmpty() || !present.equals(listener.tooLongMd5))
                && parts.permissions().readable(caller).test(key);
    }

    private void compareAgain(ConfigKey key) {
        Listener listener = listeners.get(key);
        if (listener != null && listener.isUnconfirmed) {
            notifyIfDue(key, listener);
        }
    }

    /** The client has tried to read a content that is too long for this protocol. */
    void onTooLong(ConfigKey key, String md5) {
        Listener listener = listeners.get(key);
        if (listener != null) {
            listener.tooLongMd5 = md5;
            listener.earliestMs = 0;
        }
    }

    @Override
    public String protocol() {
        return "nacos-grpc";
    }

    @Override
    public ListeningClient describe(ConfigKey key, String md5) {
        ResolvedConfig wanted = parts.store().configs().resolve(key, client);
        String stored = parts.delivery().storedMd5(caller, wanted, md5);
        ListeningClient listener =
                ListeningClient.of(client, port, Objects.requireNonNull(session), wanted, stored, false);
        return parts.delivery().describe(caller, wanted, listener);
    }

    @Override
    public boolean lacksSecretsGrant(ConfigKey stored) {
        return parts.delivery().lacksGrant(caller, stored);
    }

    @Override
    public ClientHosts hosts() {
        return client.hosts();
    }

    /**
     * Asks the client for a report about itself; see {@link ClientReports}. Any thread.
     *
     * @param key null for none
     */
    @Override
    public CompletableFuture<Map<String, String>> report(@Nullable ConfigKey key) {
        CompletableFuture<Map<String, String>> answer = new CompletableFuture<>();
        loop.execute(() -> {
            ClientReports open = reports == null ? new ClientReports(loop, out, parts.requestIds()) : reports;
            reports = open;
            // A report about a configuration quotes the content that the client has.
            Listener listener = key == null || parts.delivery().mayHavePlainText(caller) ? null : listeners.get(key);
            open.ask(listener == null ? "" : listener.name.groupKey(), answer);
        });
        return answer;
    }

    void onReport(ClientReports.Report report) {
        if (reports != null) {
            reports.onReport(report);
        }
    }

    /** The loop of the session. Any thread. */
    EventLoop loop() {
        return loop;
    }

    @Override
    public EventLoop notifiedOn() {
        return loop;
    }

    /** A configuration has changed. */
    @Override
    public void onChange(ConfigKey key) {
        Listener changed = listeners.get(key);
        if (changed != null) {
            changed.notifications = 0;
            notifyIfDue(key, changed);
        }
    }

    @Override
    public void onSecretsChanged() {
        loop.execute(() ->
                loop.forEachInSlices(List.copyOf(listeners.keySet()).iterator(), SLICE, this::onChange, () -> {}));
    }

    private void notifyIfDue(ConfigKey key, Listener listener) {
        if (loop.nowMs() < listener.earliestMs && listener.earliestMs != 0) {
            return;
        }
        if (listener.notifications < MAX_NOTIFICATIONS && hasChanged(key, listener)) {
            sendChange(listener);
        } else {
            listener.earliestMs = 0;
        }
    }

    /** The client is about to get a version. */
    void beforeRead(ConfigKey key, ConfigClient reader, ResolvedConfig wanted) {
        if (!listeners.containsKey(key)) {
            parts.endings().onRead(connectionId, key, reader, wanted);
        }
    }

    /**
     * The client has read a configuration. Some clients do not listen again after that.
     *
     * @param md5 of what it has read; empty if the configuration did not exist
     */
    void onRead(ConfigKey key, String md5) {
        hasRead = true;
        Listener listener = listeners.get(key);
        // Without a change that it knows of, the client may have read for another purpose and keep what it had.
        if (listener != null && listener.knowsOfChange) {
            listener.md5 = md5;
            listener.earliestMs = loop.nowMs() + RESPONSE_TIME_MS;
            loop.after(RESPONSE_TIME_MS, () -> onChange(key));
            listener.knowsOfChange = false;
            parts.listeningClients().add(key, this, md5);
        }
    }

    private void sendChange(Listener changed) {
        changed.earliestMs = loop.nowMs() + READ_TIME_MS;
        if (!out.isReady()) {
            return;
        }
        changed.knowsOfChange = true;
        changed.notifications++;
        isListenDue = true;
        out.send(Payloads.request(
                "ConfigChangeNotifyRequest", "config", parts.requestIds().get(), json -> {
                    json.writeStringField("dataId", changed.name.dataId());
                    json.writeStringField("group", changed.name.group());
                    json.writeStringField("tenant", changed.name.tenant());
                }));
    }

    /** Notifies the client of changes that had to wait, and again of those that it has not read. Called every second. */
    void check() {
        listeners.forEach((key, listener) -> {
            if (listener.earliestMs != 0 || listener.isUnconfirmed) {
                notifyIfDue(key, listener);
            }
        });
    }

    /** The connection has ended. */
    void close(ListenerSession.End kind) {
        isClosed = true;
        listeners.forEach((key, listener) -> parts.endings().add(key, kind, () -> describe(key, listener.md5)));
        parts.endings().onEnd(connectionId, kind);
        parts.listeningClients().remove(listeners.keySet(), this);
        listeners.clear();
        if (memory != null) {
            memory.end();
        }
    }
}
