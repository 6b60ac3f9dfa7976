// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.shared;

import io.grpc.ChannelCredentials;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a host name that gRPC's own resolver rejects because {@link URI} does, such as Docker Swarm's {@code shop_roster}.
 * The synchronization context of the channel owns all state.
 */
public final class HostResolver extends NameResolver {
    /** The JDK rejects such a name, whatever the certificate says (sun.security.util.HostnameChecker). */
    public static final String UNVERIFIABLE =
            "TLS cannot verify a host name with an underscore; use an alias without one, or an IP address";

    private static final String SCHEME = "host";
    private static final String TARGET = SCHEME + ":///";

    private final String host;
    private final int port;
    private final boolean isEncrypted;
    private final Args args;
    private @Nullable Listener2 channel;
    private boolean isResolving;

    private HostResolver(String host, int port, boolean isEncrypted, Args args) {
        this.host = host;
        this.port = port;
        this.isEncrypted = isEncrypted;
        this.args = args;
    }

    /** Begins a channel to any host. It uses this resolver only if the name needs it. */
    public static NettyChannelBuilder channelTo(String host, int port, ChannelCredentials credentials) {
        if (isUriHost(host)) {
            return NettyChannelBuilder.forAddress(host, port, credentials);
        }
        boolean isEncrypted = !(credentials instanceof InsecureChannelCredentials);
        return resolving(NettyChannelBuilder.forTarget(TARGET, credentials), host, port, isEncrypted);
    }

    /** The same for a caller that sets up TLS or plain text on the builder. */
    public static NettyChannelBuilder channelTo(String host, int port, boolean isEncrypted) {
        if (isUriHost(host)) {
            return NettyChannelBuilder.forAddress(host, port);
        }
        return resolving(NettyChannelBuilder.forTarget(TARGET), host, port, isEncrypted);
    }

    /** Begins a channel to a resolved address, whatever its name is. Such a channel uses no proxy. */
    public static NettyChannelBuilder channelTo(InetSocketAddress address) {
        if (isUriHost(address.getHostString())) {
            return NettyChannelBuilder.forAddress(address);
        }
        return NettyChannelBuilder.forAddress(
                        new InetSocketAddress(address.getAddress().getHostAddress(), address.getPort()))
                .overrideAuthority(address.getHostString());
    }

    @SuppressWarnings("deprecation") // gRPC 1.68 has no other way to give one channel a resolver.
    private static NettyChannelBuilder resolving(
            NettyChannelBuilder channel, String host, int port, boolean isEncrypted) {
        return channel.nameResolverFactory(new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new HostResolver(host, port, isEncrypted, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        });
    }

    private static boolean isUriHost(String host) {
        try {
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException rejected) {
            return false;
        }
    }

    /** It has no port, because gRPC would take that for a part of the name when it verifies a certificate. */
    @Override
    public String getServiceAuthority() {
        return host;
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (isResolving || channel == null) {
            return;
        }
        isResolving = true;
        Objects.requireNonNull(args.getOffloadExecutor()).execute(() -> {
            StatusOr<List<EquivalentAddressGroup>> found = lookUp();
            args.getSynchronizationContext().execute(() -> onFound(found));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        if (isEncrypted && host.contains("_")) {
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(host + ": " + UNVERIFIABLE));
        }
        try {
            return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                    .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, port)))
                    .toList());
        } catch (UnknownHostException unknown) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("Unable to resolve host " + host)
                    .withCause(unknown));
        }
    }

    private void onFound(StatusOr<List<EquivalentAddressGroup>> found) {
        isResolving = false;
        if (channel == null) {
            return;
        }
        if (found.hasValue()) {
            Status unused = channel.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        } else {
            channel.onError(found.getStatus());
        }
    }

    @Override
    public void shutdown() {
        channel = null;
    }
}
