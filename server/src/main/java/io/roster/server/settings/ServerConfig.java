// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import com.google.common.base.Splitter;
import com.google.common.math.LongMath;
import io.roster.server.client.EvictionRule;
import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.PrincipalQuota;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistorySize;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.health.probe.CheckSettings;
import io.roster.server.node.NodeSettings;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.tls.TlsFiles;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.TrustedProxies;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.grpc.ConnectRateLimiter;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.CorsOrigins;
import io.roster.server.transport.http.HttpLimits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configuration of a server: one value for each {@link Setting}, all checked by the constructor. Immutable. */
public final class ServerConfig {

    private static final Path DATA_DIRECTORY = Path.of("roster-data");

    /** How long clients have to reconnect after a process pause. */
    private static final long PAUSE_GRACE_MS = 10_000;

    /** The heap of a server without clients, with its caches. */
    private static final long IDLE_BYTES = 48L << 20;

    private final SettingValues values;
    private final TlsSettings tls;
    private final ClusterSetup cluster;
    private final Limits limits;

    private ServerConfig(SettingValues values) {
        this.values = values;
        this.tls = new TlsSettings(values);
        this.cluster = new ClusterSetup(this, values, tls);
        values.check();
        if (values.text(Setting.GRPC_PORT).isEmpty() && port() > 64_535) {
            throw ConfigException.of(
                    Setting.PORT,
                    values.text(Setting.PORT),
                    "at most 64535, because the gRPC port is 1000 higher; or set --grpc-port");
        }

        values.share(Setting.PRINCIPAL_SHARE);
        contextPath();
        corsOrigins();
        trustedProxies();
        dns().answers();
        this.limits = new Limits(
                values.count(Setting.MAX_NAMESPACE_LENGTH),
                values.count(Setting.MAX_GROUP_LENGTH),
                values.count(Setting.MAX_NAME_LENGTH),
                values.count(Setting.MAX_CLUSTER_LENGTH),
                values.countOr(Setting.MAX_METADATA_LENGTH, Limits.DEFAULT.metadataLength()),
                values.count(Setting.INSTANCES_PER_CLIENT),
                values.count(Setting.SUBSCRIPTIONS_PER_CLIENT),
                values.count(Setting.MAX_SERVICES),
                values.count(Setting.MAX_INSTANCES),
                new OverrideLimits(values.count(Setting.MAX_OVERRIDES), values.millis(Setting.OVERRIDE_EXPIRY)),
                memoryLimits(Runtime.getRuntime().maxMemory()),
                new SelfPreservationLimits(
                        values.share(Setting.SELF_PRESERVATION_SHARE),
                        values.count(Setting.SELF_PRESERVATION_MIN_INSTANCES),
                        values.number(Setting.SELF_PRESERVATION_WINDOW)),
                new HeartbeatLimits(
                        values.number(Setting.HEARTBEAT_INTERVAL),
                        values.number(Setting.HEARTBEAT_TIMEOUT),
                        values.number(Setting.DELETE_TIMEOUT),
                        true),
                checkedNetworks());
        eurekaNamespace();
        tls.clientAuth();
        cluster.isAcknowledgedByAll();
        cluster.check();
    }

    /**
     * The limits for the memory of the registry.
     *
     * @param heapBytes the largest size of the heap
     */
    MemoryLimits memoryLimits(long heapBytes) {
        long all = values.number(Setting.MAX_REGISTRY_BYTES);
        long registry = all > 0 ? all : heapBytes / 10 * 4;
        long client = values.number(Setting.REGISTRY_BYTES_PER_CLIENT);
        // An operator who raises a limit of one part wants that much more in all.
        long raised = LongMath.saturatedAdd(
                Math.max(0, registry - heapBytes / 10 * 4),
                Math.max(0, values.number(Setting.MAX_HELD_BYTES) - heapBytes / 5));
        return new MemoryLimits(
                registry,
                client > 0 ? client : registry / 4,
                LongMath.saturatedAdd(Math.max(heapBytes / 2, (heapBytes - IDLE_BYTES) / 4 * 3), raised),
                values.text(Setting.USERS).isEmpty()
                        ? 1
                        : Math.max(Budget.MOST, values.share(Setting.PRINCIPAL_SHARE)));
    }

    private long heldBytes() {
        long held = values.number(Setting.MAX_HELD_BYTES);
        return held > 0 ? held : Runtime.getRuntime().maxMemory() / 5;
    }

    /** How long the history of configurations is. The server's memory and disk may lower the budget. */
    public HistoryLimits configHistory() {
        long bytes = values.number(Setting.CONFIG_HISTORY_BYTES);
        return new HistoryLimits(
                        count(Setting.CONFIG_HISTORY_VERSIONS),
                        TimeUnit.DAYS.toMillis(count(Setting.CONFIG_HISTORY_DAYS)))
                .withBudget(bytes == 0 ? null : new HistorySize(bytes, bytes));
    }

    /** The limits for the memory of configurations without their contents; nothing is counted yet. */
    public Budget configMemory(Budget heap) {
        return heap.part(
                "bytes of attributes, rules and history of configurations",
                heldBytes(),
                // Without users, an author is only a name that a request gives.
                values.text(Setting.USERS).isEmpty() ? 1 : values.share(Setting.PRINCIPAL_SHARE),
                "shorten them, or raise max-held-bytes");
    }

    /** The limits for the memory of what clients listen to; nothing is counted yet. */
    public Budget listeningMemory(Budget heap) {
        return heap.part(
                "bytes of names that clients listen to",
                heldBytes() / 2,
                values.share(Setting.PRINCIPAL_SHARE),
                "listen to fewer names, or raise max-held-bytes");
    }

    private CheckedNetworks checkedNetworks() {
        boolean isLocal = isLoopback() && (!cluster.isCluster() || ClusterSetup.isLoopback(cluster.bind()));
        return new CheckedNetworks(values.networks(Setting.CHECKED_NETWORKS), isLocal);
    }

    /** A configuration in which every setting has its default. */
    public static ServerConfig defaults() {
        return of(Map.of());
    }

    /**
     * A configuration with some values; the other settings have their defaults.
     *
     * @throws ConfigException if a value is invalid
     */
    public static ServerConfig of(Map<Setting, String> given) {
        return new ServerConfig(new SettingValues(given));
    }

    /**
     * This configuration with one value changed.
     *
     * @throws ConfigException if the value is invalid
     */
    public ServerConfig with(Setting setting, Object value) {
        return with(Map.of(setting, String.valueOf(value)));
    }

    /**
     * This configuration with some values changed at once.
     *
     * @throws ConfigException if a value is invalid
     */
    public ServerConfig with(Map<Setting, String> changes) {
        Map<Setting, String> changed = new HashMap<>(values.given());
        changed.putAll(changes);
        return of(changed);
    }

    /** The values of all settings by their keys, for people; limits that follow the heap with their values in force. */
    public Map<String, String> shown() {
        Map<String, String> shown = new LinkedHashMap<>();
        values.texts().forEach((setting, value) -> shown.put(setting.key(), value));
        shown.put(
                Setting.MAX_REGISTRY_BYTES.key(), String.valueOf(limits.memory().registryBytes()));
        shown.put(
                Setting.REGISTRY_BYTES_PER_CLIENT.key(),
                String.valueOf(limits.memory().clientBytes()));
        shown.put(Setting.EVENT_LOOPS.key(), String.valueOf(eventLoops()));
        shown.put(Setting.MAX_HELD_BYTES.key(), String.valueOf(heldBytes()));
        shown.put(Setting.MAX_METADATA_LENGTH.key(), String.valueOf(limits.metadataLength()));
        shown.put(
                Setting.MAX_HTTP_HEADER_BYTES.key(), String.valueOf(httpLimits().headerBytes()));
        return shown;
    }

    public String bind() {
        return values.text(Setting.BIND);
    }

    /** The value of a setting that is true or false. */
    public boolean isOn(Setting setting) {
        return values.flag(setting);
    }

    /** The settings that do not have their defaults, for people. */
    public String changed() {
        return values.changed();
    }

    public int port() {
        return (int) values.number(Setting.PORT);
    }

    /** The gRPC port to bind; 0 for any free port. */
    public int grpcPort() {
        if (values.text(Setting.GRPC_PORT).isEmpty()) {
            return port() == 0 ? 0 : port() + 1_000;
        }
        return (int) values.number(Setting.GRPC_PORT);
    }

    public int eventLoops() {
        int count = (int) values.number(Setting.EVENT_LOOPS);
        return count > 0
                ? count
                : ResourceLimits.eventLoops(Runtime.getRuntime().availableProcessors(), ResourceLimits.heapBytes());
    }

    public DnsSetup dns() {
        return new DnsSetup(values);
    }

    public ClusterSetup cluster() {
        return cluster;
    }

    /** The limits of the registry. */
    public Limits limits() {
        return limits;
    }

    public boolean isHealthChecked() {
        return values.flag(Setting.HEALTH_CHECK);
    }

    public boolean isWarmStart() {
        return values.flag(Setting.WARM_START);
    }

    /** Whether there is a durable log on disk. */
    public boolean isDurable() {
        return values.flag(Setting.DURABLE);
    }

    /** The longest time that a stop of the server takes. */
    public long mostShutdownMs() {
        return values.millis(Setting.SHUTDOWN_GRACE) + (cluster.isCluster() ? values.millis(Setting.LEAVE_GRACE) : 0);
    }

    /** Whether Nacos clients can register only one kind of instances in each service. */
    public boolean isNacosSingleKind() {
        return values.flag(Setting.NACOS_SINGLE_KIND);
    }

    /**
     * The file of users and permissions; null if authentication is off.
     *
     * @throws ConfigException if other machines can reach the server and neither {@link Setting#USERS} nor
     *     {@link Setting#INSECURE} is set, or if both are set
     */
    @Nullable
    public Path users() {
        boolean hasUsers = !values.text(Setting.USERS).isEmpty();
        boolean insecure = values.flag(Setting.INSECURE);
        if (hasUsers && insecure) {
            throw ConfigException.of(Setting.INSECURE, "true", "either --insecure or --users, not both");
        }
        if (!hasUsers && !insecure && !isLoopback()) {
            throw ConfigException.of(
                    Setting.BIND,
                    bind(),
                    "a loopback address, or --users FILE to authenticate clients, or --insecure to let every client do"
                            + " everything");
        }
        return hasUsers ? values.path(Setting.USERS) : null;
    }

    /** The file with the keys for sealed values; null if there is none. */
    public @Nullable Path secretKeys() {
        if (text(Setting.SECRET_KEYS).isEmpty()) {
            return null;
        }
        if (users() == null) {
            throw ConfigException.of(
                    Setting.SECRET_KEYS,
                    text(Setting.SECRET_KEYS),
                    "only together with --users FILE, whose grants decide who gets secrets");
        }
        return values.path(Setting.SECRET_KEYS);
    }

    public TokenKey tokenKey() {
        return new TokenKey(text(Setting.TOKEN_KEY).isEmpty() ? null : values.path(Setting.TOKEN_KEY), dataDirectory());
    }

    /** Whether only this machine can reach the server. */
    public boolean isLoopback() {
        return ClusterSetup.isLoopback(bind());
    }

    /** Whether the data directory was chosen by the operator. */
    public boolean hasDataDirectory() {
        return !values.text(Setting.DATA_DIR).isEmpty();
    }

    /** The absolute path of the directory for the files that must survive a restart. It may not exist yet. */
    public Path dataDirectory() {
        return dataDirectory(values);
    }

    /** The same for a command. It ignores the other settings, which may be valid only where the server runs. */
    public static Path dataDirectory(Map<Setting, String> given) {
        return dataDirectory(new SettingValues(given));
    }

    private static Path dataDirectory(SettingValues values) {
        Path directory = DATA_DIRECTORY;
        if (!values.text(Setting.DATA_DIR).isEmpty()) {
            directory = values.path(Setting.DATA_DIR);
        } else if (!values.text(Setting.CLUSTER_MEMBERS).isEmpty()) {
            // Several members may be started in one directory.
            directory = DATA_DIRECTORY.resolve("member-" + ClusterSetup.port(values));
        }
        return directory.toAbsolutePath();
    }

    /** The directory that this server would use outside a cluster; null if it is the same. */
    public @Nullable Path dataDirectoryOutsideCluster() {
        return cluster.isCluster() && !hasDataDirectory() ? DATA_DIRECTORY : null;
    }

    /** The path prefix of the Nacos HTTP APIs: empty, or {@code /} and a path. */
    public String contextPath() {
        return values.pathPrefix(Setting.CONTEXT_PATH);
    }

    /** The namespace of Eureka's clients; empty if their API is off. */
    public String eurekaNamespace() {
        String namespace = text(Setting.EUREKA_NAMESPACE);
        try {
            return namespace.isEmpty() ? "" : limits.namespace(namespace);
        } catch (RegistryException invalid) {
            throw ConfigException.of(Setting.EUREKA_NAMESPACE, namespace, Setting.EUREKA_NAMESPACE.range());
        }
    }

    /** The settings of the registry itself. */
    public NodeSettings node() {
        return new NodeSettings(
                limits,
                values.count(Setting.MAX_CLIENTS),
                principalQuota(),
                values.millis(Setting.STARTUP_GRACE),
                values.millis(Setting.MAX_STARTUP_GRACE),
                // A server that returns soon must not end its clients earlier than if it had stayed away.
                cluster.isCluster() ? values.millis(Setting.NODE_LOSS_GRACE) : 0,
                PAUSE_GRACE_MS,
                values.millis(Setting.HEALTH_CHECK_PERIOD),
                isHealthChecked(),
                new CheckSettings(
                        values.count(Setting.PROBES_PER_SECOND),
                        ResourceLimits.openProbes(ResourceLimits.openFiles()),
                        values.flag(Setting.CHECK_LOST_CLIENTS),
                        evictionRule()),
                values.millis(Setting.SLOW_CONSUMER_TIMEOUT),
                values.traffic());
    }

    private EvictionRule evictionRule() {
        return new EvictionRule(
                values.millis(Setting.NACOS_GRACE_PERIOD),
                values.given().containsKey(Setting.NACOS_GRACE_PERIOD),
                Map.of(
                        Cause.STREAM_BROKE, Math.min(massDisconnectMs(), values.millis(Setting.MAX_GRACE_PERIOD)),
                        Cause.MEMBER_LOST, massDisconnectMs(Setting.NODE_LOSS_GRACE, Setting.PARTITION_GRACE),
                        Cause.RESTORED, massDisconnectMs(Setting.STARTUP_GRACE)),
                values.millis(Setting.MAX_STARTUP_GRACE));
    }

    /** An operator who has shortened a grace period wants early evictions, so no mass disconnect prolongs it. */
    private long massDisconnectMs(Setting... graces) {
        boolean isShortened =
                Stream.of(graces).anyMatch(grace -> values.millis(grace) < Long.parseLong(grace.defaultValue()));
        return isShortened ? 0 : limits.selfPreservation().windowMs();
    }

    private PrincipalQuota principalQuota() {
        double share = values.share(Setting.PRINCIPAL_SHARE);
        return new PrincipalQuota(
                part(share, values.count(Setting.MAX_CLIENTS)),
                part(share, limits.instances()),
                part(share, limits.memory().registryBytes()),
                10L * values.count(Setting.REQUESTS_PER_SECOND));
    }

    private static long part(double share, long limit) {
        return Math.max(1, (long) (share * limit));
    }

    /** New limits for all gRPC streams; no stream is counted yet. */
    public StreamLimits streamLimits() {
        return new StreamLimits(
                values.count(Setting.STREAMS_PER_ADDRESS),
                values.count(Setting.MAX_STREAMS),
                new ConnectRateLimiter(values.count(Setting.MAX_CONNECTS_PER_SECOND), System::nanoTime),
                values.count(Setting.REQUESTS_PER_SECOND));
    }

    /** A new limit for the requests that are not answered; all ports share it. */
    public PartialMessageBudget partialMessages(UnreadResponses unread) {
        return new PartialMessageBudget(
                resourceLimits().partialMessageBytes(),
                limits.memory().share(),
                unread,
                values.number(Setting.MAX_PARTIAL_MESSAGE_BYTES) > 0);
    }

    /** The limits of the ports on this machine. */
    public ResourceLimits resourceLimits() {
        return resourceLimits(ResourceLimits.openFiles(), ResourceLimits.heapBytes());
    }

    /**
     * The limits of the ports. A limit that is set to 0 is a share of the files or the heap of the process.
     *
     * @param files how many files the process may open
     * @param heapBytes the largest size of the heap
     */
    ResourceLimits resourceLimits(long files, long heapBytes) {
        return ResourceLimits.of(
                (int) values.number(Setting.MAX_CONNECTIONS),
                values.count(Setting.MAX_HTTP_CONNECTIONS),
                (int) values.number(Setting.CONNECTIONS_PER_ADDRESS),
                values.number(Setting.MAX_PARTIAL_MESSAGE_BYTES),
                values.number(Setting.MAX_UNREAD_BYTES),
                files,
                heapBytes);
    }

    public HttpLimits httpLimits() {
        return new HttpLimits(
                values.countOr(Setting.MAX_HTTP_HEADER_BYTES, HttpLimits.LINE_BYTES),
                values.countOr(Setting.MAX_HTTP_HEADER_BYTES, HttpLimits.HEADER_BYTES),
                (int) values.number(Setting.MAX_HTTP_BODY_BYTES),
                values.number(Setting.HTTP_IDLE_TIMEOUT),
                corsOrigins(),
                hostNames());
    }

    public TrustedProxies trustedProxies() {
        String text = values.text(Setting.TRUSTED_PROXIES);
        TrustedProxies proxies = TrustedProxies.parse(text);
        if (proxies == null) {
            throw ConfigException.of(Setting.TRUSTED_PROXIES, text, Setting.TRUSTED_PROXIES.range());
        }
        return proxies;
    }

    private Set<String> hostNames() {
        String text = values.text(Setting.HOST_NAMES);
        List<String> names =
                Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text.toLowerCase(Locale.ROOT));
        if (!names.stream().allMatch(name -> name.matches("[a-z0-9._-]+|\\[[0-9a-f:.]+]"))) {
            throw ConfigException.of(Setting.HOST_NAMES, text, Setting.HOST_NAMES.range());
        }
        return Set.copyOf(names);
    }

    private CorsOrigins corsOrigins() {
        String text = values.text(Setting.CORS_ORIGINS);
        CorsOrigins origins = CorsOrigins.parse(text);
        if (origins == null) {
            throw ConfigException.of(Setting.CORS_ORIGINS, text, Setting.CORS_ORIGINS.range());
        }
        return origins;
    }

    /** The value of a setting as text; empty if it has neither a value nor a default. */
    public String text(Setting setting) {
        return values.text(setting);
    }

    /** The value of a setting that is a whole number of the size of an int. */
    public int count(Setting setting) {
        return values.count(setting);
    }

    /** The value of a setting that is a time, in milliseconds. */
    public long millis(Setting setting) {
        return values.millis(setting);
    }

    /**
     * The files of certificates and keys; null if TLS is off.
     *
     * @throws ConfigException if the TLS settings contradict each other
     */
    public @Nullable TlsFiles tls() {
        return tls.files();
    }
}
