// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import io.roster.server.core.model.AddressRules;
import java.util.Locale;

/**
 * A setting of the server. It can be set by an option {@code --name}, an environment variable {@code ROSTER_NAME} or a
 * key {@code name} of the configuration file, in this order of precedence. The name is that of the constant, in lower case and with dashes. The texts are those of {@code --help} and of
 * {@code docs/server-settings.md}.
 */
public enum Setting {
    BIND(
            Group.SERVER,
            "127.0.0.1",
            ValueType.text("ADDRESS", "an address of this machine"),
            "Address that both ports listen on. If other machines can reach it, --users or --insecure is required."),
    PORT(Group.SERVER, "8848", ValueType.PORT, "Main port: HTTP, gRPC and the console. 0: any free port."),
    GRPC_PORT(
            Group.SERVER,
            "",
            "main port + 1000, or any free port if the main port is 0",
            ValueType.PORT,
            "Second gRPC port, which Nacos clients derive from the main port. 0: any free port."),
    CLUSTER_MEMBERS(
            Group.CLUSTER,
            "",
            ValueType.text(
                    "HOST:PORT,...",
                    "1 to 9 comma-separated addresses such as 10.0.0.1:7848, or file:PATH or dns:NAME:PORT"),
            "Addresses of the cluster ports of all servers, this one included. Each server then lists "
                    + "the instances of all. file:PATH: a file with one address per line. dns:NAME:PORT: all "
                    + "addresses of a name. Both are read again every 3 s. Empty: standalone."),
    CLUSTER_SIZE(
            Group.CLUSTER,
            "3",
            ValueType.number("COUNT", 1, 9),
            "Expected number of servers if cluster-members uses dns:, even while DNS lists fewer."),
    CLUSTER_PORT(
            Group.CLUSTER,
            "",
            "main port - 1000",
            ValueType.number("PORT", 1, 65_535),
            "Port for replication and Raft traffic between cluster members."),
    CLUSTER_BIND(
            Group.CLUSTER,
            "",
            "the value of bind",
            ValueType.text("ADDRESS", "an IP address or a host name"),
            "Address to which the cluster port is bound."),
    NODE_NAME(
            Group.CLUSTER,
            "",
            "the address in cluster-members",
            ValueType.text("NAME", "a string"),
            "Unique name of this server, shown to operators. Set it if the address may change on "
                    + "restart, so that the other members recognize the server."),
    LEAVE_GRACE(
            Group.CLUSTER,
            "3000",
            ValueType.millis(0, 600_000),
            "Time over which a stopping server redirects its clients to the other members, so that they"
                    + " do not all reconnect at once. This time comes before --shutdown-grace."),
    CLUSTER_CA(
            Group.CLUSTER,
            "",
            ValueType.FILE,
            "CA certificates for mutual TLS between cluster members (PEM). If set, each member must present"
                    + " its --tls-cert. Required if other machines can reach the cluster port, unless --insecure is"
                    + " set."),
    CLUSTER_ADVERTISE(
            Group.CLUSTER,
            "",
            "the host in cluster-members",
            ValueType.text("HOST", "a host name or an IP address"),
            "Address at which clients reach this server. The other servers advertise it to their " + "clients."),
    ACK_LEVEL(
            Group.CLUSTER,
            "local",
            ValueType.text("LEVEL", "local or all"),
            "When the registration of an ephemeral instance is acknowledged. local: when this server lists it. all:"
                    + " when all connected servers do. Requests of the Roster API can choose for themselves."),
    NODE_LOSS_GRACE(
            Group.CLUSTER,
            "15000",
            ValueType.millis(0, 3_600_000),
            "How long instances stay listed after their server stops or crashes, so that their clients "
                    + "can fail over to another server. They stay longer while this server is connected to fewer "
                    + "than half of the others."),
    PARTITION_GRACE(
            Group.CLUSTER,
            "60000",
            ValueType.millis(0, 3_600_000),
            "Like node-loss-grace, but for an unreachable server: in a network partition, it may still "
                    + "be serving its clients. At least node-loss-grace."),
    EVENT_LOOPS(
            Group.SERVER,
            "0",
            ValueType.number("COUNT", 0, 1_024),
            "Number of event loops. 0: one for every two processors, but at most 16, and at most one for every 128 MiB of heap."),
    SHUTDOWN_GRACE(
            Group.SERVER,
            "5000",
            ValueType.millis(0, 600_000),
            "Time limit for a graceful shutdown; the process gets at least 5 s. Calls in flight get "
                    + "three fifths of this value, and open streams one fifth."),
    STARTUP_GRACE(
            Group.LIVENESS,
            "10000",
            ValueType.millis(0, 3_600_000),
            "Startup grace: missing instances are not removed until hardly any awaited client has "
                    + "returned for this long. 0: no startup grace."),
    MAX_STARTUP_GRACE(
            Group.LIVENESS,
            "600000",
            ValueType.millis(0, 86_400_000),
            "Maximum length of the startup grace, even if clients are still connecting."),
    MAX_GRACE_PERIOD(
            Group.LIVENESS,
            "60000",
            ValueType.millis(0, 3_600_000),
            "Maximum grace period: the time that a client may be disconnected before its instances are removed."
                    + " A client that asks for a longer grace period gets this one. 0: no grace period."),
    NACOS_GRACE_PERIOD(
            Group.LIVENESS,
            "40000",
            ValueType.millis(0, 3_600_000),
            "Grace period of a disconnected Nacos gRPC client: its instances stay listed this long if they"
                    + " accept connections. Unless you set this, Java and Go clients get 20 s, or 35 s in a failover."
                    + " Python needs 30 s. Shorten it if a proxy accepts for stopped applications. Requires"
                    + " check-lost-clients."),
    DATA_DIR(
            Group.SERVER,
            "",
            "roster-data; in a cluster roster-data/member-PORT",
            ValueType.DIRECTORY,
            "Directory of the files that the server writes: durable data, the saved state of warm-start and the key of"
                    + " login tokens. Created when it is needed. If it is set and cannot be written, the server does not"
                    + " start."),
    WARM_START(
            Group.SERVER,
            "true",
            ValueType.BOOLEAN,
            "Save the state of the registry in data-dir and restore it at the next start. Restored clients"
                    + " must reconnect within the startup grace. Restored leases start again from zero."),
    DURABLE(
            Group.SERVER,
            "true",
            ValueType.BOOLEAN,
            "Keep a Raft log in data-dir for configurations, persistent instances, overrides, service "
                    + "settings, namespaces, users and tokens. Each change is on disk before it takes effect. "
                    + "false: only warm-start saves overrides and service settings; changes to the rest are "
                    + "rejected."),
    CONFIG_HISTORY_VERSIONS(
            Group.SERVER,
            "100",
            ValueType.number("COUNT", 1, 10_000),
            "How many versions of each configuration are kept. The current version is always kept."),
    CONFIG_HISTORY_DAYS(
            Group.SERVER,
            "30",
            ValueType.days(1, 3_650),
            "How many days a version of a configuration is kept after it was replaced or deleted."),
    CONFIG_HISTORY_BYTES(
            Group.SERVER,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum size of all old versions and deleted configurations, with their content. Beyond it, the"
                    + " namespace that has the most loses first. 0: only the disk and max-held-bytes limit it."),
    NACOS_SINGLE_KIND(
            Group.SERVER,
            "true",
            ValueType.BOOLEAN,
            "Reject a persistent instance of a Nacos client in a service with ephemeral instances, and "
                    + "vice versa, as Nacos does."),
    HEALTH_CHECK(
            Group.LIVENESS,
            "true",
            ValueType.BOOLEAN,
            "Check heartbeats: mark instances without heartbeats as unhealthy, then remove them."),
    HEALTH_CHECK_PERIOD(
            Group.LIVENESS, "5000", ValueType.millis(10, 3_600_000), "Time between two health checks of an instance."),
    HEARTBEAT_INTERVAL(
            Group.LIVENESS,
            "5000",
            ValueType.millis(1, Integer.MAX_VALUE),
            "Interval at which clients should send heartbeats. If one of the two heartbeat timeouts is not"
                    + " longer than this, a third of that timeout is used. An instance can override it with the"
                    + " metadata preserved.heart.beat.interval."),
    HEARTBEAT_TIMEOUT(
            Group.LIVENESS,
            "15000",
            ValueType.millis(1, Integer.MAX_VALUE),
            "Time without a heartbeat after which an instance is unhealthy. An instance can override it with"
                    + " the metadata"
                    + " preserved.heart.beat.timeout."),
    DELETE_TIMEOUT(
            Group.LIVENESS,
            "30000",
            ValueType.millis(1, Integer.MAX_VALUE),
            "Time without a heartbeat after which an instance is removed. An instance can override it with the metadata"
                    + " preserved.ip.delete.timeout."),
    SELF_PRESERVATION_SHARE(
            Group.LIVENESS,
            "0.5",
            ValueType.SHARE,
            "Share of a service's instances (0 to 1) that may be evicted at once. Beyond it,"
                    + " self-preservation suspends evictions. 1: self-preservation is off."),
    SELF_PRESERVATION_MIN_INSTANCES(
            Group.LIVENESS,
            "10",
            ValueType.COUNT,
            "Minimum size of a service for self-preservation; smaller services are not protected."),
    SELF_PRESERVATION_WINDOW(
            Group.LIVENESS,
            "60000",
            ValueType.millis(1, 86_400_000),
            "Maximum time for which self-preservation suspends an eviction. It is also the time that a client has to return in a mass disconnect, before its eviction is due."),
    CHECKED_NETWORKS(
            Group.LIVENESS,
            "",
            "loopback addresses if bind and cluster-bind are loopback; otherwise all except loopback, "
                    + "link-local, multicast and cloud platform addresses",
            ValueType.text("NETWORKS", "comma-separated networks such as 10.0.0.0/8,192.168.1.7"),
            "Networks to which the server may connect for health checks. Instances elsewhere are not checked."),
    PROBES_PER_SECOND(
            Group.LIVENESS,
            "5000",
            ValueType.number("COUNT", 1, 1_000_000),
            "Maximum number of connections for health checks per second; further checks are delayed."),
    CHECK_LOST_CLIENTS(
            Group.LIVENESS,
            "true",
            ValueType.BOOLEAN,
            "Detect crashes quickly: when a client disconnects, connect to its instances, and remove them"
                    + " at once on \"connection refused\". To learn whether they are reachable at all, the server"
                    + " also connects to the instances of each new client."),
    MAX_NAMESPACE_LENGTH(Group.REGISTRY_LIMITS, "64", ValueType.LENGTH, "Maximum length of a namespace."),
    MAX_GROUP_LENGTH(Group.REGISTRY_LIMITS, "128", ValueType.LENGTH, "Maximum length of a group."),
    MAX_NAME_LENGTH(Group.REGISTRY_LIMITS, "512", ValueType.LENGTH, "Maximum length of a service name."),
    MAX_CLUSTER_LENGTH(Group.REGISTRY_LIMITS, "64", ValueType.LENGTH, "Maximum length of a cluster name."),
    MAX_METADATA_LENGTH(
            Group.REGISTRY_LIMITS,
            "",
            ValueType.LENGTH,
            "Maximum length of an instance's metadata, all keys and values together. If it is not set, the limit"
                    + " is 16384."),
    INSTANCES_PER_CLIENT(
            Group.REGISTRY_LIMITS,
            "10000",
            ValueType.COUNT,
            "Maximum number of instances that one client can register."),
    SUBSCRIPTIONS_PER_CLIENT(
            Group.REGISTRY_LIMITS, "10000", ValueType.COUNT, "Maximum number of subscriptions of one stream."),
    MAX_CONNECTIONS(
            Group.CONNECTION_LIMITS,
            "0",
            ValueType.COUNT_OR_0,
            "Maximum number of connections to the gRPC port. At the limit, the server closes the oldest"
                    + " connection without an authorized call. If there is none, it closes the new one. 0: 70% of the"
                    + " open file limit. The memory budget limits connections too."),
    CONNECTIONS_PER_ADDRESS(
            Group.CONNECTION_LIMITS,
            "0",
            ValueType.COUNT_OR_0,
            "Maximum number of connections from one IP address (IPv6: one /64 network) to one port; further ones are"
                    + " closed. 0: half of the maximum of the port."),
    STREAMS_PER_ADDRESS(
            Group.CONNECTION_LIMITS,
            "10000",
            ValueType.COUNT,
            "Maximum number of gRPC streams from one IP address (IPv6: one /64 network)."),
    MAX_STREAMS(Group.CONNECTION_LIMITS, "1000000", ValueType.COUNT, "Maximum number of gRPC streams."),
    MAX_CONNECTS_PER_SECOND(
            Group.CONNECTION_LIMITS,
            "2000",
            ValueType.COUNT,
            "Rate limit: new gRPC streams per second. An account's burst can have five times as many."),
    MAX_CLIENTS(Group.REGISTRY_LIMITS, "2000000", ValueType.COUNT, "Maximum number of clients."),
    MAX_SERVICES(
            Group.REGISTRY_LIMITS,
            "1000000",
            ValueType.COUNT,
            "Maximum number of services, including those that only have subscribers."),
    MAX_INSTANCES(Group.REGISTRY_LIMITS, "5000000", ValueType.COUNT, "Maximum number of instances."),
    MAX_OVERRIDES(
            Group.REGISTRY_LIMITS,
            "10000",
            ValueType.COUNT,
            "Maximum number of overrides, and of drained instances, for each event loop."),
    OVERRIDE_EXPIRY(
            Group.REGISTRY_LIMITS,
            "60000",
            ValueType.millis(0, 30L * 24 * 3_600_000),
            "How long an override set by Drain or the Nacos API is kept after its instance is no longer"
                    + " registered."),
    MAX_REGISTRY_BYTES(
            Group.REGISTRY_LIMITS,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum estimated memory of all services and registrations; further ones are rejected. "
                    + "0: 40% of the heap."),
    REGISTRY_BYTES_PER_CLIENT(
            Group.REGISTRY_LIMITS,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum estimated memory of one client's registrations. 0: a quarter of max-registry-bytes."),
    MAX_HELD_BYTES(
            Group.REGISTRY_LIMITS,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum estimated memory for the attributes, rules and history of all configurations, without"
                    + " their content. At this limit, old versions are dropped. Long polls, watches and xDS"
                    + " subscriptions may use half as much in addition. 0: a fifth of the heap."),
    PRINCIPAL_SHARE(
            Group.REGISTRY_LIMITS,
            "0.5",
            ValueType.SHARE,
            "Quota of one user, token or certificate, as a share of max-clients, max-instances,"
                    + " max-registry-bytes and the part of max-held-bytes that others do not use. The writers of one"
                    + " namespace have the same quota for created services, overrides and persistent instances."
                    + " Requires --users to have an effect."),
    REQUESTS_PER_SECOND(
            Group.CONNECTION_LIMITS,
            "50000",
            ValueType.COUNT,
            "Maximum number of gRPC requests per second of one stream or connection. One user can send ten"
                    + " times as many in total, HTTP requests included."),
    SLOW_CONSUMER_TIMEOUT(
            Group.CONNECTION_LIMITS,
            "300000",
            ValueType.millis(0, 86_400_000),
            "Time after which a slow consumer (a client that does not read its messages) is disconnected. 0: never."),
    MAX_MESSAGE_BYTES(
            Group.CONNECTION_LIMITS,
            "11534336",
            ValueType.bytes(1_024, 64 << 20),
            "Maximum size of a gRPC message from a client; a larger one is rejected. A message of more "
                    + "than four times this size also ends its stream."),
    MAX_PARTIAL_MESSAGE_BYTES(
            Group.CONNECTION_LIMITS,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum memory for requests on all ports, from their first bytes until the response; a call"
                    + " that needs more is rejected. A quarter of it is kept for small requests and small users."
                    + " 0: a quarter of the heap; less if the heap is below 256 MiB."),
    MAX_UNREAD_BYTES(
            Group.CONNECTION_LIMITS,
            "0",
            ValueType.bytes(0, Long.MAX_VALUE),
            "Maximum memory of large responses that clients have not read; one connection gets a "
                    + "quarter of it, and one response at a time may exceed it. Large requests use up to three quarters"
                    + " of it, too. 0: a twelfth of the heap."),
    MAX_QUEUED_COMMANDS(
            Group.CONNECTION_LIMITS,
            "100000",
            ValueType.COUNT,
            "Maximum number of client commands that wait for each event loop; further ones are " + "rejected."),
    CONSOLE(Group.HTTP, "true", ValueType.BOOLEAN, "Serve the web console."),
    NACOS(Group.HTTP, "true", ValueType.BOOLEAN, "Serve the Nacos APIs over HTTP and gRPC."),
    CONTEXT_PATH(
            Group.HTTP,
            "/nacos",
            ValueType.text("PATH", "/ or a path such as /nacos"),
            "Path prefix of the Nacos HTTP APIs on the main port. /: no prefix."),
    API_BELOW_CONTEXT_PATH(
            Group.HTTP,
            "true",
            ValueType.BOOLEAN,
            "Serve the web console and Roster's own HTTP API below context-path too, for a proxy that forwards "
                    + "only that path. Has no effect without the console."),
    EUREKA_NAMESPACE(
            Group.HTTP,
            "",
            ValueType.text("NAMESPACE", "the ID of a namespace, such as public"),
            "Serve Eureka's API at /eureka on the main port, with the services of this namespace. Empty: no Eureka API."),
    CORS_ORIGINS(
            Group.HTTP,
            "",
            ValueType.text("ORIGINS", "* or comma-separated origins such as https://console.example.com"),
            "Origins whose web pages may call the HTTP APIs from a browser, changes included. *: all. "
                    + "Changes from pages of other origins are rejected."),
    HOST_NAMES(
            Group.HTTP,
            "",
            ValueType.text("NAMES", "comma-separated host names without ports, such as registry.example.com"),
            "Further names under which a server on a loopback address serves requests without credentials, as behind "
                    + "a proxy on the same machine. Name only hosts whose DNS records you control."),
    HTTP_IDLE_TIMEOUT(
            Group.HTTP,
            "60000",
            ValueType.millis(1, 3_600_000),
            "Time after which an idle HTTP connection is closed. When the port is full: 2 s."),
    MAX_HTTP_CONNECTIONS(
            Group.HTTP,
            "10000",
            ValueType.COUNT,
            "Maximum number of HTTP connections; further ones wait. At most 20% of the open file limit;"
                    + " more only if max-connections is lowered."),
    MAX_HTTP_HEADER_BYTES(
            Group.HTTP,
            "",
            ValueType.bytes(1_024, 1 << 20),
            "Maximum size of the request line of an HTTP request, and of all its headers together. If it is not"
                    + " set, the line may have 65536 bytes and the headers 16384."),
    MAX_HTTP_BODY_BYTES(
            Group.HTTP, "33554432", ValueType.bytes(1, 64 << 20), "Maximum size of the body of an HTTP request."),
    MAX_UDP_SUBSCRIBERS(
            Group.HTTP,
            "0",
            ValueType.number("COUNT", 0, Integer.MAX_VALUE),
            "Maximum number of UDP subscriptions (Nacos 1.x clients); further clients only poll. 0: only the"
                    + " memory budget limits them."),
    DNS_PORT(
            Group.DNS,
            "",
            ValueType.PORT,
            "Port of the DNS server, for UDP and TCP. 53 is the standard port; 8053 "
                    + "needs no privileges. 0: any free port. Empty: no DNS."),
    DNS_ZONE(
            Group.DNS,
            "roster",
            ValueType.text("DOMAIN", "a domain of at most 100 letters, digits, hyphens and dots"),
            "Domain of the services: orders.svc.roster is the service orders."),
    DNS_TTL(
            Group.DNS,
            "5000",
            ValueType.millis(0, 86_400_000),
            "How long resolvers may cache a response, rounded up to seconds."),
    DNS_CLIENTS(
            Group.DNS,
            "127.0.0.0/8,::1,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,169.254.0.0/16,fc00::/7,fe80::/10",
            ValueType.text("NETWORKS", "comma-separated networks such as 10.0.0.0/8,192.168.1.7"),
            "Networks that may send DNS queries; queries from elsewhere are rejected. DNS has no authentication."),
    DNS_NAMESPACES(
            Group.DNS,
            "",
            ValueType.text("NAMESPACES", "comma-separated namespaces, or * for all"),
            "Namespaces whose services DNS shows, without a login. Empty: all. With --users, DNS needs this setting"
                    + " or dns-hidden-namespaces."),
    DNS_HIDDEN_NAMESPACES(
            Group.DNS,
            "",
            ValueType.text("NAMESPACES", "comma-separated namespaces"),
            "Namespaces whose services DNS does not show."),
    DNS_METADATA(Group.DNS, "false", ValueType.BOOLEAN, "Show the metadata of instances in TXT records."),
    DNS_ANSWERS_PER_SECOND(
            Group.DNS,
            "10000",
            ValueType.number("COUNT", 0, 1_000_000_000),
            "Rate limit for UDP responses per second to one network (/24 for IPv4, /64 for IPv6), "
                    + "because source addresses can be spoofed. Above it, half of the queries are told to use TCP"
                    + " and the rest are dropped. 0: no limit."),
    DNS_MAX_UDP_BYTES(
            Group.DNS,
            "1232",
            ValueType.bytes(512, 65_507),
            "Maximum size of a UDP response, if the client accepts as much; a larger one is truncated. Raise it for "
                    + "clients that do not retry over TCP. Above the default, networks may fragment and lose responses."),
    DEREGISTRATION_WAIT(
            Group.TRAFFIC,
            "2500",
            ValueType.millis(0, 30_000),
            "Maximum time that a deregistration waits until subscribers have the new "
                    + "list. Keep it below the timeout of the clients. 0: no wait."),
    ZONE_NETWORKS(
            Group.TRAFFIC,
            "",
            "none",
            ValueType.text("ZONES", "comma-separated zones such as 10.1.0.0/16=a,10.2.0.0/16=b"),
            "Zone-aware routing: the zones of instances and consumers that do not declare one."),
    ADDRESS_RULES(
            Group.TRAFFIC,
            "",
            "none",
            ValueType.text("RULES", AddressRules.EXPECTED),
            "Replaces wrong addresses of ephemeral instances in all services. The word connection stands for the address from"
                    + " which the client connects."),
    PROMETHEUS_URL(
            Group.TRAFFIC,
            "",
            ValueType.text(
                    "URL", "an http or https URL without credentials or parameters, such as http://prometheus:9090"),
            "Prometheus that runs the queries of canary rollouts (--fail-if). Any user who can operate a"
                    + " configuration can read its metrics through these queries."),
    PROMETHEUS_USER(
            Group.TRAFFIC,
            "",
            ValueType.text("NAME", "a string"),
            "User for basic authentication at prometheus-url. Requires prometheus-secret-file."),
    PROMETHEUS_SECRET_FILE(
            Group.TRAFFIC,
            "",
            ValueType.FILE,
            "File with the password of prometheus-user or, without a user, a bearer token. Read for each query."),
    TLS_CERT(
            Group.SECURITY,
            "",
            ValueType.FILE,
            "Certificate chain of the server (PEM). If set, both ports accept TLS only."),
    TLS_KEY(Group.SECURITY, "", ValueType.FILE, "Private key of the server's certificate (PEM, unencrypted)."),
    TLS_CLIENT_CA(Group.SECURITY, "", ValueType.FILE, "CA certificates for mutual TLS with clients (PEM)."),
    TLS_CLIENT_AUTH(
            Group.SECURITY,
            "",
            "required if tls-client-ca is set, otherwise none",
            ValueType.text("MODE", "none, optional or required"),
            "Whether clients must present a certificate: none, optional or required."),
    USERS(
            Group.SECURITY,
            "",
            ValueType.FILE,
            "Users, tokens, certificates and their permissions (JSON). If set, clients must " + "authenticate."),
    INSECURE(
            Group.SECURITY,
            "false",
            ValueType.BOOLEAN,
            "Start without authentication even if other machines can reach the server: every client may"
                    + " do everything."),
    ALLOW_PLAIN_TEXT(
            Group.SECURITY,
            "false",
            ValueType.BOOLEAN,
            "Also accept plaintext clients while TLS is on, such as during a migration. The console " + "lists them."),
    TRUSTED_PROXIES(
            Group.SECURITY,
            "",
            "none",
            ValueType.text("NETWORKS", "comma-separated addresses or networks such as 10.0.0.5,10.9.0.0/24"),
            "Proxies and load balancers that are trusted to report their clients' addresses with"
                    + " X-Forwarded-For, X-Real-IP or the PROXY protocol. List a TCP proxy only if it sends the PROXY"
                    + " header, or its clients can forge their addresses."),
    TOKEN_KEY(
            Group.SECURITY,
            "",
            "tokenKey of the users file, or token.key in data-dir",
            ValueType.FILE,
            "File with the key that signs login tokens: at least 256 bits in base64. Set it if data-dir may be lost, as in a"
                    + " container without a volume: tokens then stay valid."),
    SECRET_KEYS(
            Group.SECURITY,
            "",
            "none",
            ValueType.FILE,
            "File with the keys for sealed values in configurations, one per line: the first encrypts, all decrypt."
                    + " It must be outside data-dir, needs users, and is reloaded when it changes."),
    NACOS_TOKENS(
            Group.SECURITY,
            "false",
            ValueType.BOOLEAN,
            "Accept login tokens from a Nacos server with the same token-key, so that its clients can "
                    + "cut over without logging in again."),
    TOKEN_LIFETIME(
            Group.SECURITY, "1800000", ValueType.millis(1_000, 30L * 24 * 3_600_000), "Lifetime of a login token."),
    LOG_LEVEL(
            Group.SERVER,
            "INFO",
            ValueType.text("LEVEL", "TRACE, DEBUG, INFO, WARN, ERROR or OFF"),
            "Least severe level that is logged: TRACE, DEBUG, INFO, WARN, ERROR or OFF.");

    /** A section of the documentation. */
    public enum Group {
        SERVER("Server"),
        CLUSTER("Cluster"),
        LIVENESS("Grace periods, heartbeats and self-preservation"),
        TRAFFIC("Traffic"),
        SECURITY("Security"),
        HTTP("HTTP"),
        DNS("DNS"),
        REGISTRY_LIMITS("Registry limits"),
        CONNECTION_LIMITS("Connection, stream and message limits");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private final Group group;
    private final String key;
    private final String defaultValue;
    private final String defaultText;

    @SuppressWarnings("ImmutableEnumChecker") // A record of texts and numbers.
    private final ValueType type;

    private final String description;

    Setting(Group group, String defaultValue, ValueType type, String description) {
        this(group, defaultValue, defaultValue.isEmpty() ? "none" : defaultValue, type, description);
    }

    Setting(Group group, String defaultValue, String defaultText, ValueType type, String description) {
        this.group = group;
        this.key = name().toLowerCase(Locale.ROOT).replace('_', '-');
        this.defaultValue = defaultValue;
        this.defaultText = defaultText;
        this.type = type;
        this.description = description;
    }

    public Group group() {
        return group;
    }

    /** Whether many operators set it: the help shows these first. */
    public boolean isCommon() {
        return switch (this) {
            case BIND,
                    PORT,
                    GRPC_PORT,
                    DATA_DIR,
                    LOG_LEVEL,
                    CLUSTER_MEMBERS,
                    CLUSTER_PORT,
                    CLUSTER_ADVERTISE,
                    CLUSTER_CA,
                    CLUSTER_SIZE,
                    ACK_LEVEL,
                    USERS,
                    INSECURE,
                    TOKEN_KEY,
                    TLS_CERT,
                    TLS_KEY,
                    TLS_CLIENT_CA,
                    ALLOW_PLAIN_TEXT,
                    CONSOLE,
                    NACOS,
                    CONTEXT_PATH,
                    DNS_PORT,
                    CHECKED_NETWORKS,
                    STARTUP_GRACE,
                    HEARTBEAT_TIMEOUT -> true;
            default -> false;
        };
    }

    /** The key in the configuration file, and the name of the option without its dashes. */
    public String key() {
        return key;
    }

    /** The value that applies if none is set. Empty if there is none, or if it depends on other settings. */
    public String defaultValue() {
        return defaultValue;
    }

    /** The default for people; never empty. */
    public String defaultText() {
        return defaultText;
    }

    /** The accepted values, for people: {@code 0 to 65535}. */
    public String range() {
        return type.range();
    }

    /** What the setting does, in whole sentences. */
    public String description() {
        return description;
    }

    /** The name of the environment variable. */
    public String variable() {
        return "ROSTER_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** The values that the setting accepts. */
    public ValueType type() {
        return type;
    }
}
