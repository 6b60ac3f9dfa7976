// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.loop.ThreadEventLoop;
import io.roster.client.internal.registration.Registrations.Lifetime;
import io.roster.client.internal.session.ChannelFactory;
import io.roster.client.internal.session.ClientIdentity;
import io.roster.client.internal.session.ServerAddress;
import io.roster.client.internal.session.TlsChannels;
import io.roster.client.internal.session.TlsFiles;
import io.roster.client.internal.session.TokenFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RosterClient}. Not thread-safe. */
public final class RosterClientBuilder {
    private final List<ServerAddress> servers = new ArrayList<>();
    private final Map<String, String> labels = new HashMap<>();
    private String app = "";
    private String namespace = "public";
    private long timeoutMs = ClientSettings.DEFAULT_TIMEOUT_MS;
    private boolean isTimeoutSet;
    private long gracePeriodMs = ClientSettings.DEFAULT_GRACE_PERIOD_MS;
    private boolean isGracePeriodFixed;
    private Lifetime lifetime = Lifetime.CONNECTION;
    private @Nullable Executor listenerExecutor;
    private ClientIdentity identity = new ClientIdentity.Anonymous();
    private ChannelFactory channels = ChannelFactory.PLAINTEXT;
    private @Nullable Path localCache;
    private boolean cachesSecrets;
    private CiphertextPolicy ciphertext = CiphertextPolicy.DENY;
    private boolean startsOffline;
    private boolean subscribesOffline;
    private boolean subscribesImplicitly = true;

    /** Who the client's certificate says it is; empty without one. */
    private String certificateOwner = "";

    RosterClientBuilder() {}

    /**
     * Adds the addresses of servers; at least one is required. The client connects to a random server, and fails over
     * to the next one. It tries all IP addresses of a host name.
     *
     * @param addresses each is {@code host:port}, {@code [ipv6]:port}, a URL, or a comma-separated list of these. The
     *     port is the main port or the gRPC port, and defaults to 8848, or to 443 with {@code https://}. One
     *     {@code https://} address turns on TLS for all servers, with the JDK's trust store unless you call {@code tls}
     * @throws RosterException INVALID_ARGUMENT if an address is malformed
     */
    public RosterClientBuilder servers(String... addresses) {
        for (String list : addresses) {
            for (String address : list.split(",", -1)) {
                servers.add(ServerAddress.parse(address));
                if (address.strip().startsWith("https://") && channels.equals(ChannelFactory.PLAINTEXT)) {
                    channels = TlsChannels.withTrustStore();
                }
            }
        }
        return this;
    }

    /**
     * Sets the name of the application. Operators see it, and the rule of a gray version can select it as the label
     * {@code app}. Default: none.
     */
    public RosterClientBuilder app(String value) {
        app = value;
        return this;
    }

    /** Sets the namespace of the services and configurations whose names have none. Default: {@code public}. */
    public RosterClientBuilder namespace(String value) {
        namespace = value;
        return this;
    }

    /**
     * Adds a label to this client, or replaces the label with the same key. Operators see the labels, and the rule of a
     * gray version can select clients by them. The label {@code zone} names the client's zone for zone-aware routing.
     */
    public RosterClientBuilder label(String key, String value) {
        labels.put(key, value);
        return this;
    }

    /**
     * Sets how long each operation waits for a server, including the time to connect. It must be at least 1 ms.
     * Default: 5 s, plus the time that a new client needs to load its classes, which is long with little CPU.
     */
    public RosterClientBuilder timeout(Duration value) {
        isTimeoutSet = true;
        timeoutMs = value.toMillis();
        return this;
    }

    /**
     * Sets how long the server keeps the client's ephemeral instances after its connection breaks. If the client
     * reconnects in time, subscribers notice nothing. With zero, the instances are removed as soon as the connection
     * breaks. The server caps the value at its {@code --max-grace-period}. Default: 5 s. If most instances of a service
     * lose their connections together and still accept calls, they stay for at least 60 s, unless you set 5 s or less.
     *
     * <p>The instances of a crashed application are usually removed at once, because the server detects that their
     * ports have closed. They stay for the grace period if it cannot detect that, for example when the host is
     * unreachable.
     */
    public RosterClientBuilder gracePeriod(Duration value) {
        gracePeriodMs = value.toMillis();
        isGracePeriodFixed = true;
        return this;
    }

    /**
     * Gives the client's ephemeral instances leases, which the client renews with heartbeats. When the heartbeats stop,
     * the server marks an instance as unhealthy and later removes it, by default after 15 s and 30 s. Without this
     * option, instances last as long as the connection and its {@linkplain #gracePeriod grace period}.
     */
    public RosterClientBuilder heartbeats() {
        lifetime = Lifetime.HEARTBEATS;
        return this;
    }

    /**
     * Sets the executor that runs service and configuration listeners. It must not run a task on the submitting thread,
     * which may be the client's event loop. If listeners block all its threads, the other listeners wait. The client
     * does not shut it down.
     *
     * <p>By default, the client uses one daemon thread, and adds more while a listener runs for longer than 100 ms.
     */
    public RosterClientBuilder listenerExecutor(Executor value) {
        listenerExecutor = value;
        return this;
    }

    /**
     * Turns on TLS, and trusts the servers whose certificates are signed by the given CAs.
     *
     * @param authorities a PEM file with the CA certificates. It is read now, and again for each new connection. If it
     *     has become unusable, the client keeps its previous content.
     * @throws RosterException INVALID_ARGUMENT if the file is unreadable or invalid
     */
    public RosterClientBuilder tls(Path authorities) {
        return secured("the CA file", () -> TlsFiles.read(authorities));
    }

    /**
     * Turns on mutual TLS: the client verifies the server with the given CAs, and presents its own certificate. The
     * files are read now, and again for each new connection, so a renewal needs no restart. While one of them is
     * missing or incomplete, or the key does not match, the client keeps the previous content of all three.
     *
     * @param certificate a PEM file with the client's certificate chain
     * @param key a PEM file with the client's unencrypted private key, in PKCS #1, SEC 1 or PKCS #8. It may be the
     *     file of the certificate.
     * @param authorities a PEM file with the CA certificates
     * @throws RosterException INVALID_ARGUMENT if a file is unreadable or invalid, or if the key does not match
     */
    public RosterClientBuilder tls(Path certificate, Path key, Path authorities) {
        return secured("the certificate, key or CA file", () -> {
            TlsFiles files = TlsFiles.read(certificate, key, authorities);
            certificateOwner = owner(files.certificate());
            return files;
        });
    }

    /**
     * Encrypts connections with TLS, with certificates that may change while the client runs. The client calls both
     * suppliers now and for each new connection, so they must not block. Open connections stay as they are.
     *
     * <p>The server's certificate must name its host. As everywhere in the JDK, an {@code X509ExtendedTrustManager}
     * checks that itself, so one that delegates must pass the {@code SSLEngine} on.
     *
     * @param keys supplies the key managers for mutual TLS; an empty array presents no certificate
     * @param trust supplies the trust managers that verify the servers
     * @throws RosterException INVALID_ARGUMENT if the managers cannot be used now
     */
    public RosterClientBuilder tls(Supplier<KeyManager[]> keys, Supplier<TrustManager[]> trust) {
        try {
            KeyManager[] present = keys.get();
            TlsChannels.of(present, trust.get()).checked();
            certificateOwner = owners(present);
        } catch (CertificateException | RuntimeException unusable) {
            throw new RosterException(
                    RosterException.Code.INVALID_ARGUMENT,
                    "tls: the key and trust managers cannot be used: " + unusable.getMessage(),
                    "tls",
                    unusable);
        }
        channels = address -> TlsChannels.of(keys.get(), trust.get()).open(address);
        return this;
    }

    private static String owners(KeyManager[] managers) throws CertificateException {
        Set<String> owners = new TreeSet<>();
        for (KeyManager manager : managers) {
            if (manager instanceof X509KeyManager keys) {
                for (String type : List.of("RSA", "RSASSA-PSS", "EC", "EdDSA")) {
                    for (String alias : Objects.requireNonNullElse(keys.getClientAliases(type, null), new String[0])) {
                        owners.add(owner(keys.getCertificateChain(alias)[0].getEncoded()));
                    }
                }
            }
        }
        return String.join(",", owners);
    }

    /** It stays the same when the certificate is renewed. */
    private static String owner(byte[] pem) {
        try {
            X509Certificate first = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
            return first.getSubjectX500Principal() + " " + first.getSubjectAlternativeNames();
        } catch (CertificateException unusual) {
            // The file begins with the key.
            return CacheKey.hash(List.of(new String(pem, StandardCharsets.ISO_8859_1)));
        }
    }

    private interface Reading {
        TlsFiles read() throws IOException;
    }

    private RosterClientBuilder secured(String what, Reading reading) {
        try {
            channels = reading.read();
            return this;
        } catch (IOException | RuntimeException unusable) {
            throw new RosterException(
                    RosterException.Code.INVALID_ARGUMENT,
                    "tls: " + what + " cannot be used: " + TlsFiles.reason(unusable),
                    "tls",
                    unusable);
        }
    }

    /**
     * Authenticates with a fixed access token, which the client does not renew. Replaces {@link #credentials} and
     * {@link #tokenFile}. By default, the client sends no credentials.
     */
    public RosterClientBuilder token(String secret) {
        identity = new ClientIdentity.Token(secret);
        return this;
    }

    /**
     * Authenticates with the token in a file, such as a Kubernetes service account token. The file is read now, and
     * again whenever the client sends the token. Replaces {@link #token} and {@link #credentials}.
     *
     * @throws RosterException INVALID_ARGUMENT if the file is unreadable or contains no token
     */
    public RosterClientBuilder tokenFile(Path file) {
        try {
            identity = new TokenFile(file);
            return this;
        } catch (IOException unusable) {
            throw new RosterException(
                    RosterException.Code.INVALID_ARGUMENT,
                    "tokenFile: " + unusable.getMessage() + " (expected: a file with one token)",
                    "tokenFile",
                    unusable);
        }
    }

    /**
     * Authenticates with a user name and a password. The client logs in, and renews the login automatically. Replaces
     * {@link #token} and {@link #tokenFile}.
     */
    public RosterClientBuilder credentials(String user, String password) {
        identity = new ClientIdentity.Password(user, password);
        return this;
    }

    /**
     * Saves configurations and instance lists in a directory, so that the application can start while no server
     * responds. After the {@link #timeout}, reads and subscriptions then get the saved values; see
     * {@link Configs#cacheAge} and {@link InstanceList#cacheAge}. Gray versions, the versions of running rollouts and
     * rejected versions are not saved, and values are deleted when a server denies access to them. Clients may share
     * the directory. If it cannot be written, the client logs a warning. Default: no local cache.
     */
    public RosterClientBuilder localCache(Path directory) {
        localCache = directory;
        return this;
    }

    /**
     * Sets whether the {@link #localCache} also saves configurations with decrypted secrets, as plain text in files
     * that only their owner can read. Default: false, so reading them needs a server.
     */
    public RosterClientBuilder cacheSecrets(boolean isAllowed) {
        cachesSecrets = isAllowed;
        return this;
    }

    /**
     * Sets what happens if a configuration has sealed values, and the client lacks the secrets grant to decrypt them.
     * Default: {@link CiphertextPolicy#DENY}.
     */
    public RosterClientBuilder ciphertext(CiphertextPolicy policy) {
        ciphertext = Objects.requireNonNull(policy, "policy");
        return this;
    }

    /**
     * Starts the client {@linkplain RosterClient#isOffline offline}, so that it does not wait before it uses the {@link
     * #localCache}. Use it when another client has just waited for the same servers. It connects as usual.
     */
    public RosterClientBuilder startOffline() {
        startsOffline = true;
        return this;
    }

    /**
     * Lets the application subscribe to services and configurations while no server responds. Instead of throwing
     * {@link RosterException.Code#TIMEOUT}, {@code subscribe} and {@code watch} then return normally, and the listener
     * is called when a server responds. They do not wait while the client is {@linkplain RosterClient#isOffline
     * offline}; see {@link #startOffline}. They still throw if a server has rejected the request or the credentials.
     */
    public RosterClientBuilder subscribeOffline() {
        subscribesOffline = true;
        return this;
    }

    /**
     * Sets whether {@link RosterClient#selectOneHealthyInstance(ServiceName)} subscribes to its service by itself. With
     * false, each call asks the server, unless the application has subscribed. Default: true.
     */
    public RosterClientBuilder implicitSubscriptions(boolean isEnabled) {
        subscribesImplicitly = isEnabled;
        return this;
    }

    /**
     * Creates the client, which you must close. It connects in the background, so this method succeeds without a
     * server.
     *
     * @throws RosterException INVALID_ARGUMENT if no server is set, the namespace is empty, the timeout is below 1 ms
     *     or the grace period is negative
     */
    public RosterClient build() {
        ThreadEventLoop loop = new ThreadEventLoop("roster-client");
        // RandomGenerator.getDefault() finds its class by reflection, in a module that a trimmed runtime may lack.
        return new RosterClient(settings(), loop, channels, new Random(), loop::stop);
    }

    ClientSettings settings() {
        return new ClientSettings(
                servers,
                app,
                namespace,
                labels,
                timeoutMs,
                isTimeoutSet,
                gracePeriodMs,
                isGracePeriodFixed,
                lifetime,
                listenerExecutor,
                identity,
                localCache == null ? null : localCache.resolve(cacheName()),
                cachesSecrets,
                ciphertext,
                startsOffline,
                subscribesOffline,
                subscribesImplicitly);
    }

    private String cacheName() {
        String user = identity instanceof ClientIdentity.Password login ? login.user() : "";
        String token = identity instanceof ClientIdentity.Token fixed ? fixed.secret() : "";
        if (identity instanceof TokenFile file) {
            token = file.owner();
        }
        String addresses = servers.stream()
                .map(ServerAddress::toString)
                .sorted()
                .distinct()
                .collect(Collectors.joining(","));
        return CacheKey.hash(List.of(addresses, namespace, user, token, certificateOwner));
    }
}
