// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.config.ConfigCache;
import io.roster.client.internal.config.ConfigSubscriptions;
import io.roster.client.internal.lookup.Lookups;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.registration.Heartbeats;
import io.roster.client.internal.registration.Registrations;
import io.roster.client.internal.registration.Registrations.Lifetime;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.ChannelFactory;
import io.roster.client.internal.session.Connector;
import io.roster.client.internal.session.Outages;
import io.roster.client.internal.session.OwnAddress;
import io.roster.client.internal.session.SubscriptionKey;
import io.roster.client.internal.subscription.ListenerThreads;
import io.roster.client.internal.subscription.Subscriptions;
import io.roster.client.internal.watch.ServiceNamesWatches;
import io.roster.client.internal.watch.StatusWatches;
import io.roster.client.internal.watch.Watch;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.Hello;
import java.io.Closeable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client of Roster, which registers instances, discovers services and follows {@linkplain #configs configurations}.
 * After a broken connection or a server restart, it reconnects, registers its instances again and resumes its
 * subscriptions. Meanwhile it returns the last known lists, marked as stale.
 *
 * <p>Thread-safe. Create one client per application, share it, and {@linkplain #close close} it at shutdown.
 *
 * <pre>{@code
 * try (RosterClient client = RosterClient.connect("127.0.0.1:8848")) {
 *     client.registerInstance("orders", "10.0.0.7", 8080);
 *     client.selectOneHealthyInstance("payments").ifPresent(payments -> {
 *         System.out.println("calling " + payments.address());
 *     });
 *     serveUntilStopped();
 * }
 * }</pre>
 */
public final class RosterClient implements ServiceRegistry, AsyncServiceRegistry, Closeable {

    /** The PID alone is not unique: in containers it is often 1. */
    private static final String PROCESS = ProcessHandle.current().pid() + "-"
            + Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final ClientSettings settings;
    private final EventLoop loop;
    private final Runnable stopLoop;
    private final @Nullable ListenerThreads ownExecutor;
    private final Calls calls;
    private final ConfigCache configCache;
    private final Answers answers;
    private final Registrations registrations;
    private final Subscriptions subscriptions;
    private final ConfigSubscriptions configSubscriptions;
    private final Lookups lookups;
    private final Connector connector;
    private final GracefulShutdown shutdown;
    private final ServiceReads reads;
    private final ServiceNamesWatches serviceNames;
    private final StatusWatches statusWatches;
    private final ClientMetrics metrics;

    RosterClient(
            ClientSettings settings,
            EventLoop loop,
            ChannelFactory channels,
            RandomGenerator random,
            Runnable stopLoop) {
        this.settings = settings;
        this.loop = loop;
        this.stopLoop = stopLoop;
        ownExecutor = settings.listenerExecutor() == null ? new ListenerThreads(loop) : null;
        Executor listeners = ownExecutor == null ? Objects.requireNonNull(settings.listenerExecutor()) : ownExecutor;
        String namespace = settings.namespace();
        calls = new Calls(
                loop,
                settings.isTimeoutSet() ? loop::schedule : loop::scheduleExcludingStart,
                settings.timeoutMs(),
                settings.subscribesOffline(),
                () -> serverStatus().summary());
        LocalCache cache = new LocalCache(loop, settings.cacheDirectory(), settings.app());
        configCache = new ConfigCache(cache, settings.cachesSecrets());
        answers = new Answers(loop, calls);
        registrations = new Registrations(loop, calls, settings.lifetime(), random);
        subscriptions = new Subscriptions(loop, calls, cache, listeners, random, namespace);
        configSubscriptions = new ConfigSubscriptions(
                loop, calls, configCache, listeners, settings.configLabels(), settings.ciphertext(), random);
        lookups = new Lookups(loop, calls, cache, settings.timeoutMs(), namespace);
        reads = new ServiceReads(subscriptions, lookups, settings.subscribesImplicitly());
        Heartbeats heartbeats =
                settings.lifetime() == Lifetime.HEARTBEATS ? new Heartbeats(loop, registrations, namespace) : null;
        SessionRestorer parts =
                new SessionRestorer(registrations, subscriptions, configSubscriptions, calls, cache, heartbeats);
        serviceNames = new ServiceNamesWatches(loop, calls, listeners, random);
        statusWatches = new StatusWatches(loop, calls, listeners);
        Outages outages = new Outages(loop);
        connector = new Connector(
                loop,
                new Connector.Target(settings.servers(), channels, settings.identity(), hello(settings)),
                random,
                parts,
                List.of(calls, outages, serviceNames, statusWatches));
        metrics = new ClientMetrics(this, subscriptions, outages, calls, configSubscriptions);
        shutdown = new GracefulShutdown(loop, parts, connector);
        if (settings.startsOffline()) {
            calls.startOffline();
        }
        loop.execute(calls::onLost);
        loop.execute(connector::connect);
    }

    /** Returns a builder for a client. Only {@link RosterClientBuilder#servers} is required. */
    public static RosterClientBuilder builder() {
        return new RosterClientBuilder();
    }

    /**
     * Creates a client with default settings. It connects in the background, so this method succeeds without a server.
     *
     * @param server one or more comma-separated addresses, such as {@code 127.0.0.1:8848}; see
     *     {@link RosterClientBuilder#servers}
     * @throws RosterException INVALID_ARGUMENT if an address is malformed
     */
    public static RosterClient connect(String server) {
        return builder().servers(server).build();
    }

    @Override
    public void registerInstances(ServiceName service, List<Instance> instances) {
        Call<Void> call = registrations.register(whole(service), instances);
        answers.await(call, whenListed(service, call));
    }

    @Override
    public CompletableFuture<Void> registerInstancesAsync(ServiceName service, List<Instance> instances) {
        Call<Void> call = registrations.register(whole(service), instances);
        return answers.handOff(call, whenListed(service, call));
    }

    @Override
    public void deregisterInstance(ServiceName service, Instance instance) {
        Call<Void> call = deregister(service, instance);
        answers.await(call, whenListed(service, call));
    }

    @Override
    public CompletableFuture<Void> deregisterInstanceAsync(ServiceName service, Instance instance) {
        Call<Void> call = deregister(service, instance);
        return answers.handOff(call, whenListed(service, call));
    }

    @Override
    public InstanceList getAllInstances(ServiceName service) {
        return answers.await(reads.list(key(service, View.ALL)));
    }

    @Override
    public CompletableFuture<InstanceList> getAllInstancesAsync(ServiceName service) {
        return answers.handOff(reads.list(key(service, View.ALL)));
    }

    @Override
    public List<Instance> selectInstances(ServiceName service, boolean healthy) {
        return selectInstances(service, View.ALL, healthy);
    }

    @Override
    public List<Instance> selectInstances(ServiceName service, View view, boolean healthy) {
        return answers.await(reads.list(key(service, view))).select(healthy);
    }

    @Override
    public CompletableFuture<List<Instance>> selectInstancesAsync(ServiceName service, boolean healthy) {
        return selectInstancesAsync(service, View.ALL, healthy);
    }

    @Override
    public CompletableFuture<List<Instance>> selectInstancesAsync(ServiceName service, View view, boolean healthy) {
        return answers.handOff(reads.list(key(service, view)).thenApply(list -> list.select(healthy)));
    }

    @Override
    public Optional<Instance> selectOneHealthyInstance(ServiceName service) {
        return selectOneHealthyInstance(service, View.ALL);
    }

    @Override
    public Optional<Instance> selectOneHealthyInstance(ServiceName service, View view) {
        return answers.await(reads.choose(key(service, view)));
    }

    @Override
    public CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(ServiceName service) {
        return selectOneHealthyInstanceAsync(service, View.ALL);
    }

    @Override
    public CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(ServiceName service, View view) {
        return answers.handOff(reads.choose(key(service, view)));
    }

    @Override
    public void subscribe(ServiceName service, View view, ServiceListener listener) {
        answers.await(subscriptions.subscribe(key(service, view), listener));
    }

    @Override
    public CompletableFuture<Void> subscribeAsync(ServiceName service, View view, ServiceListener listener) {
        return answers.handOff(subscriptions.subscribe(key(service, view), listener));
    }

    @Override
    public void unsubscribe(ServiceName service, View view, ServiceListener listener) {
        answers.await(subscriptions.unsubscribe(key(service, view), listener));
    }

    @Override
    public CompletableFuture<Void> unsubscribeAsync(ServiceName service, View view, ServiceListener listener) {
        return answers.handOff(subscriptions.unsubscribe(key(service, view), listener));
    }

    @Override
    public List<ServiceName> getServices(String namePrefix) {
        return answers.await(lookups.all(namePrefix));
    }

    @Override
    public CompletableFuture<List<ServiceName>> getServicesAsync(String namePrefix) {
        return answers.handOff(lookups.all(namePrefix));
    }

    @Override
    public ServicePage getServices(String namePrefix, int pageSize, String pageToken) {
        return answers.await(lookups.page(namePrefix, pageSize, pageToken));
    }

    @Override
    public CompletableFuture<ServicePage> getServicesAsync(String namePrefix, int pageSize, String pageToken) {
        return answers.handOff(lookups.page(namePrefix, pageSize, pageToken));
    }

    @Override
    public Subscription watchServices(String group, Consumer<ServiceNamesEvent> listener) {
        return await(openServicesWatch(group, listener));
    }

    @Override
    public CompletableFuture<Subscription> watchServicesAsync(String group, Consumer<ServiceNamesEvent> listener) {
        Watch watch = openServicesWatch(group, listener);
        return Watches.opened(answers.handOff(watch.opened()), watch.end());
    }

    @Override
    public List<ServiceName> getSubscribedServices() {
        return subscriptions.services();
    }

    /** Returns the blocking operations on configurations. They use this client's connection and namespace. */
    public Configs configs() {
        return new ClientConfigs(answers, calls, configCache, configSubscriptions, settings);
    }

    /** Returns the non-blocking operations on configurations. They use this client's connection and namespace. */
    public AsyncConfigs asyncConfigs() {
        return new ClientConfigs(answers, calls, configCache, configSubscriptions, settings);
    }

    @Override
    public ServerStatus serverStatus() {
        return connector.status();
    }

    /**
     * Reports the {@linkplain #serverStatus status} now, and whenever the client connects, loses its connection or
     * moves to another server. Failed attempts to connect and {@link #close} are not reported. This needs no server.
     *
     * @param listener runs like a {@link ServiceListener}. A slow one may miss a short outage, which
     *     {@link ClientMetrics#disconnects} still counts, but it always gets the newest status.
     */
    public Subscription watchStatus(Consumer<ServerStatus> listener) {
        return await(statusWatches.watch(Objects.requireNonNull(listener, "listener")));
    }

    /** Returns the counters and gauges of this client. It is always the same object. */
    public ClientMetrics metrics() {
        return metrics;
    }

    /**
     * Whether the client has had no connection for a whole {@linkplain RosterClientBuilder#timeout timeout}, or was
     * {@linkplain RosterClientBuilder#startOffline started offline} and has not connected yet. An offline client
     * returns values from the local cache without waiting.
     */
    public boolean isOffline() {
        return calls.isOffline();
    }

    /**
     * Returns the last known list of a service without blocking or sending a request. The result is empty unless this
     * client is subscribed to {@link View#ALL} of the service and has received a list.
     */
    public Optional<InstanceList> subscribedInstances(ServiceName service) {
        return Optional.ofNullable(subscriptions.list(key(service, View.ALL)));
    }

    /**
     * Shuts the client down gracefully. It deregisters its ephemeral instances, waits until their subscribers have the
     * new lists, and then ends its subscriptions and its connection. Stop your own server after this method has
     * returned, so that consumers lose no calls.
     *
     * <p>Lookups and listeners keep working during that wait. Afterwards, pending and later operations fail with
     * {@link RosterException.Code#CLOSED}. Calling this method again only waits for the first call.
     *
     * <p>Persistent instances stay. With {@link RosterClientBuilder#heartbeats}, instances stay until their leases
     * expire, so deregister them first. A disconnected client reconnects without delay. If no server responds, it logs a
     * warning, and its instances may stay until its grace period ends. It also warns if a subscriber has not confirmed.
     *
     * <p>This method blocks for up to 3 s, also on an interrupted thread, and then waits for pending writes to the
     * local cache. A listener may call it.
     */
    @Override
    public void close() {
        var unused = disconnect().thenRun(this::stopThreads);
        shutdown.await();
    }

    CompletableFuture<Void> disconnect() {
        return shutdown.start();
    }

    private void stopThreads() {
        stopLoop.run();
        answers.close();
        if (ownExecutor != null) {
            ownExecutor.shutdown();
        }
    }

    private Watch openServicesWatch(String group, Consumer<ServiceNamesEvent> listener) {
        String named = group.isEmpty() ? ServiceName.DEFAULT_GROUP : group;
        return serviceNames.watch(settings.namespace(), named, Objects.requireNonNull(listener, "listener"));
    }

    private Subscription await(Watch watch) {
        answers.await(watch.opened());
        return Watches.endedBy(() -> answers.await(watch.end().get()));
    }

    private Call<Void> deregister(ServiceName service, Instance instance) {
        Call<Void> call = registrations.deregister(whole(service), instance);
        subscriptions.excuseCallingListener(() -> Set.of(whole(service)), call.answer());
        loop.execute(() -> connector.hurry(call.answer(), () -> {}));
        return call;
    }

    private CompletableFuture<Void> whenListed(ServiceName service, Call<Void> change) {
        return subscriptions.whenListed(whole(service), change, settings.timeoutMs());
    }

    private SubscriptionKey key(ServiceName service, View view) {
        return new SubscriptionKey(whole(service), view);
    }

    private ServiceName whole(ServiceName service) {
        return service.within(settings.namespace());
    }

    private static Hello hello(ClientSettings settings) {
        String version = RosterClient.class.getPackage().getImplementationVersion();
        return Hello.newBuilder()
                .setProtocolVersion(1)
                .setClientKind(
                        settings.lifetime() == Lifetime.CONNECTION
                                ? ClientKind.CLIENT_KIND_CONNECTION
                                : ClientKind.CLIENT_KIND_IP_PORT)
                .setNamespace(settings.namespace())
                .setApp(settings.app())
                .setClientIp(OwnAddress.reported())
                .setProcess(PROCESS)
                .setSdkName("roster-java")
                .setSdkVersion(version == null ? "" : version)
                .putAllLabels(settings.labels())
                .setGracePeriodMs(settings.gracePeriodMs())
                .setGracePeriodIsFixed(settings.isGracePeriodFixed())
                .setSendsReceipts(true)
                .setAcceptsParts(true)
                .build();
    }
}
