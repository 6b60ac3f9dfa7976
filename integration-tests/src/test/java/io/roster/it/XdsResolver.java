// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.xds.XdsNameResolverProvider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The xDS client of grpc-java for one server. Closing it closes its channels. */
final class XdsResolver implements AutoCloseable {

    private final String scheme;
    private final XdsNameResolverProvider provider;
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();

    XdsResolver(TestServer registry) {
        // Tests that run at the same time share the registry of resolvers.
        scheme = "xds-" + registry.port();
        // What other programs have in the file that the variable GRPC_XDS_BOOTSTRAP names.
        provider = XdsNameResolverProvider.createForTest(
                scheme,
                Map.of(
                        "node",
                        Map.of("id", "caller-1"),
                        "xds_servers",
                        List.of(Map.of(
                                "server_uri",
                                "127.0.0.1:" + registry.port(),
                                "channel_creds",
                                List.of(Map.of("type", "insecure")),
                                "server_features",
                                List.of("xds_v3")))));
        NameResolverRegistry.getDefaultRegistry().register(provider);
    }

    ManagedChannel channel(String service) {
        ManagedChannel channel = HealthServer.channel(scheme + ":///" + service);
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
    }
}
