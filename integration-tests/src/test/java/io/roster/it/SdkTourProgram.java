// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.Subscription;
import io.roster.client.grpc.RosterNameResolverProvider;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.RegistryGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Uses each part of the SDK once, over TLS, and prints {@link #DONE}. It needs no other class of the tests.
 *
 * <p>Arguments: the gRPC port, the server's certificate, a directory for the local cache, and whether the SDK has the name
 * resolver.
 */
final class SdkTourProgram {

    static final String DONE = "the tour is done";

    private SdkTourProgram() {}

    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(args[0]);
        Path authority = Path.of(args[1]);
        try (RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .tls(authority)
                .localCache(Path.of(args[2]))
                .timeout(Duration.ofMinutes(3))
                .build()) {
            String name = "tour-" + ProcessHandle.current().pid();
            useServices(client, name);
            useConfigurations(client, name);
            if (Boolean.parseBoolean(args[3])) {
                Resolver.call(client, name + "-directory", port, authority);
            }
        }
        System.out.println(DONE);
    }

    private static void useServices(RosterClient client, String name) {
        CompletableFuture<Instance> pushed = new CompletableFuture<>();
        Subscription subscription = client.watch(name, event -> event.added().forEach(pushed::complete));
        client.registerInstance(
                name, Instance.builder("127.0.0.8", 80).metadata("zone", "a").build());
        client.deregisterInstance(name, pushed.join());
        subscription.close();
        System.out.println(client.getAllInstances(name) + " " + client.getServices(name));
        try {
            client.registerInstance("a@@b", "127.0.0.8", 1);
            throw new AssertionError("an invalid name was accepted");
        } catch (RosterException rejected) {
            System.out.println(rejected.code());
        }
    }

    private static void useConfigurations(RosterClient client, String name) {
        CompletableFuture<Config> pushed = new CompletableFuture<>();
        Subscription subscription = client.configs().watch(name, config -> config.ifPresent(pushed::complete));
        client.asyncConfigs().publishAsync(name, "a: 1").join();
        System.out.println(pushed.join() + " " + client.configs().get(name).orElseThrow());
        subscription.close();
        client.configs().delete(name);
    }

    /** A class of its own, since the shaded SDK cannot load it. */
    private static final class Resolver {
        static void call(RosterClient client, String name, int port, Path authority) throws IOException {
            client.registerInstance(
                    name,
                    Instance.builder("127.0.0.1", port)
                            .metadata(
                                    "grpc.service-config",
                                    "{\"methodConfig\": [{\"name\": [{}], \"timeout\": \"180s\"}]}")
                            .build());
            RosterNameResolverProvider.register(client);
            ManagedChannel channel = Grpc.newChannelBuilder(
                            "roster:///" + name,
                            TlsChannelCredentials.newBuilder()
                                    .trustManager(authority.toFile())
                                    .build())
                    .overrideAuthority("localhost")
                    .build();
            String printed = RegistryGrpc.newBlockingStub(channel)
                    .listServices(ListServicesRequest.getDefaultInstance())
                    .toString();
            channel.shutdownNow();
            if (!printed.contains(name)) {
                throw new AssertionError(printed);
            }
        }
    }
}
