// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets gRPC channels find the instances of a service. The registry pushes each change to the channel, and the policy {@code
 * roster_weighted} distributes the calls by the weights of the instances.
 *
 * <pre>{@code
 * RosterNameResolverProvider.register(RosterClient.connect("127.0.0.1:9848"));
 * ManagedChannel channel = RosterNameResolverProvider
 *         .channelBuilder("roster:///orders", InsecureChannelCredentials.create())
 *         .defaultServiceConfig(timeoutsAndRetries)
 *         .build();
 * }</pre>
 *
 * Parameters of the target, as in {@code roster:///orders?group=east&cluster=a,b}:
 *
 * <ul>
 *   <li>{@code namespace}, {@code group}: where the service is; by default, the client's namespace and
 *       {@code DEFAULT_GROUP}
 *   <li>{@code cluster}: only instances of these clusters
 *   <li>{@code prefer}: as long as an instance of this cluster can be reached, the others get no calls. The first
 *       calls wait up to 1 s for it. It overrides a provider's policy, but needs {@code roster_weighted} if the channel
 *       names a policy itself
 *   <li>{@code healthy=false}: includes unhealthy instances
 * </ul>
 *
 * <p>If an instance has the metadata entry {@code gRPC_port}, calls go to that port.
 *
 * <p>An instance can provide a gRPC service config for all consumers, as JSON in its metadata entry
 * {@code grpc.service-config}. If several do, that of the first instance in the list applies. A channel from
 * {@link #channelBuilder} uses its own service config instead, which gRPC ignores for any other. Thread-safe.
 */
public final class RosterNameResolverProvider extends NameResolverProvider {
    /** The URI scheme of the targets that this provider resolves, as in {@code roster:///orders}. */
    public static final String SCHEME = "roster";

    private static final int PRIORITY = 5;

    private final RosterClient client;

    /**
     * Creates a provider without registering it with gRPC. Most applications call {@link #register} instead.
     *
     * @param client must stay open while channels use the provider, which does not close it
     */
    public RosterNameResolverProvider(RosterClient client) {
        this.client = client;
    }

    /**
     * Registers a provider with gRPC, for all channels that are created from now on. It takes precedence over earlier
     * providers, and existing channels keep theirs.
     *
     * @param client must stay open while channels use the provider, which does not close it
     * @return the provider, which {@link NameResolverRegistry#deregister} removes
     */
    public static RosterNameResolverProvider register(RosterClient client) {
        RosterNameResolverProvider provider = new RosterNameResolverProvider(client);
        registerFirst(provider);
        if (LoadBalancerRegistry.getDefaultRegistry().getProvider(WeightedLoadBalancerProvider.POLICY) == null) {
            // Programs in one jar may lack the file by which gRPC finds the policy.
            LoadBalancerRegistry.getDefaultRegistry().register(new WeightedLoadBalancerProvider());
        }
        return provider;
    }

    /** Of providers with equal priority, gRPC uses the earliest. So the others are registered again behind this one. */
    private static synchronized void registerFirst(RosterNameResolverProvider provider) {
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
        registry.register(provider);
        List<RosterNameResolverProvider> earlier = new ArrayList<>();
        while (registry.getProviderForScheme(SCHEME) instanceof RosterNameResolverProvider first
                && !first.equals(provider)) {
            registry.deregister(first);
            earlier.add(first);
        }
        earlier.stream()
                .filter(each -> each.client.serverStatus().state() != ServerStatus.State.CLOSED)
                .forEach(registry::register);
    }

    /**
     * Begins a channel that distributes its calls by Roster's weights, and keeps the timeouts and retries of its own
     * {@link ManagedChannelBuilder#defaultServiceConfig}. It ignores the service config of the instances. Call
     * {@link #register} first.
     *
     * @param target such as {@code roster:///orders}
     */
    public static ManagedChannelBuilder<?> channelBuilder(String target, ChannelCredentials credentials) {
        return Grpc.newChannelBuilder(target, credentials)
                .disableServiceConfigLookUp()
                .defaultLoadBalancingPolicy(WeightedLoadBalancerProvider.POLICY);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
        return List.of(InetSocketAddress.class);
    }

    /**
     * Creates a resolver for a {@code roster} target, or returns null for another scheme. A malformed target does not
     * throw; the channel's calls fail with UNAVAILABLE.
     */
    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return SCHEME.equals(target.getScheme()) ? new RosterNameResolver(client, target, args) : null;
    }
}
