// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Iterables;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.reference.NacosServer;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The applications of a migration. By default, those with gRPC use an address server, and those with HTTP a virtual IP.
 * Each server also has observers that cannot move: a gRPC consumer and a poller. Used by one thread.
 */
final class MigratingClients implements AutoCloseable {

    static final List<ClientKind> KINDS = List.of(ClientKind.NACOS_2, ClientKind.NACOS_1);

    private static final JsonMapper JSON = new JsonMapper();

    final AddressServer addressServer;
    final VirtualIp virtualIp;

    private final Path folder;
    private final MigrationOracle oracle;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, MigrationOracle.Consumer> consumers = new ConcurrentHashMap<>();
    private final Map<String, Polling> pollers = new HashMap<>();
    private final Set<String> redirectable = new TreeSet<>();
    private final Map<Provider, ClientKind> providers = new HashMap<>();
    private final ExternalProgram version1;
    private final ExternalProgram version2;
    private List<String> serverAddr = List.of();

    MigratingClients(Path folder, MigrationOracle oracle, Side first) throws IOException {
        this.folder = folder;
        this.oracle = oracle;
        addressServer = new AddressServer(first.addresses());
        virtualIp = new VirtualIp(first.addresses());
        version1 = launch(NacosVersion.V1_4_8);
        version2 = launch(NacosVersion.V2_5_1);
    }

    /** The applications that start from now on have only these addresses. */
    void configure(List<String> addresses) {
        serverAddr = addresses;
    }

    void provide(ClientKind kind, Provider provider, String lane) {
        providers.put(provider, kind);
        ask(
                kind,
                "provide %s %s %s %d %s"
                        .formatted(provider.ip, servers(kind, provider.ip), provider.ip, provider.port, lane));
    }

    void stop(Provider provider) {
        close(Objects.requireNonNull(providers.get(provider)), provider.ip);
    }

    /** Starts it again at the same address. */
    void redeploy(Provider provider) {
        stop(provider);
        provide(Objects.requireNonNull(providers.get(provider)), provider, MigrationOracle.Values.REGISTERED.lane());
    }

    void redeployConsumer(ClientKind kind) {
        close(kind, "moving-" + kind);
        String id = "redeployed-" + kind;
        consume(kind, id, servers(kind, id));
    }

    void consume(ClientKind kind) {
        String id = "moving-" + kind;
        consume(kind, id, servers(kind, id));
    }

    void subscribe(Side side) {
        side.addresses()
                .forEach(server -> consume(ClientKind.NACOS_2, subscriber(side, server), "serverAddr=" + server));
    }

    void poll(Side side) {
        for (String server : side.addresses()) {
            // To the oracle, this kind stands for any consumer that polls lists and has no listener.
            MigrationOracle.Consumer consumer = oracle.newConsumer(
                    "poller-" + side + '-' + side.addresses().indexOf(server), ClientKind.SDK_WITHOUT_SUBSCRIPTION);
            consumers.put(server, consumer);
            pollers.put(server, new Polling(() -> read(server).ifPresent(list -> consumer.onList(server, list))));
        }
    }

    void stopObserving(Side side) {
        for (String server : side.addresses()) {
            close(ClientKind.NACOS_2, subscriber(side, server));
            consumer(server).end();
            Objects.requireNonNull(pollers.remove(server)).close();
        }
    }

    /** The gRPC clients that can move, and whose discovery connection is at this registry. */
    List<String> at(Side side) {
        return redirectable.stream()
                .filter(id -> side.addresses().contains(version2.ask("locate " + id, "done ")))
                .toList();
    }

    @Override
    public void close() throws IOException {
        pollers.values().forEach(Polling::close);
        version1.close();
        version2.close();
        addressServer.close();
        virtualIp.close();
        Files.write(folder.resolve("clients.log"), Iterables.concat(version1.output(), version2.output()));
    }

    private ExternalProgram launch(NacosVersion version) {
        ExternalProgram program = ExternalProgram.java(
                List.of(
                        "-Dcom.alibaba.nacos.client.naming.local.ip=127.0.0.1",
                        "-Dcom.alibaba.nacos.client.local.ip=127.0.0.1",
                        "-DJM.LOG.PATH=" + folder.resolve("client-" + version)),
                "test-classes",
                version.jars(),
                MigratingClientsProgram.class.getName(),
                NacosServer.NAMESPACE);
        program.onLine(line -> {
            String[] words = line.split(" ", -1);
            if (words[0].equals("list")) {
                consumer(words[1]).onList(words[2], words[3]);
            } else if (words[0].equals("config")) {
                consumer(words[1]).onContent(words[2]);
            }
        });
        return program;
    }

    private static String subscriber(Side side, String server) {
        return "subscriber-" + side + '-' + side.addresses().indexOf(server);
    }

    private void close(ClientKind kind, String id) {
        Optional.ofNullable(consumers.get(id)).ifPresent(MigrationOracle.Consumer::end);
        redirectable.remove(id);
        ask(kind, "close " + id);
    }

    private String servers(ClientKind kind, String id) {
        if (!serverAddr.isEmpty()) {
            return "serverAddr=" + String.join(",", serverAddr);
        }
        if (kind == ClientKind.NACOS_1) {
            return "serverAddr=" + virtualIp.address();
        }
        redirectable.add(id);
        return "endpoint=127.0.0.1&endpointPort=" + addressServer.port();
    }

    private void consume(ClientKind kind, String id, String servers) {
        consumers.put(id, oracle.newConsumer(id, kind));
        ask(kind, "consume " + id + ' ' + servers);
    }

    private MigrationOracle.Consumer consumer(String id) {
        return Objects.requireNonNull(consumers.get(id));
    }

    /** A client rejects calls while it reconnects. */
    private void ask(ClientKind kind, String command) {
        ExternalProgram program = kind == ClientKind.NACOS_1 ? version1 : version2;
        Wait.untilAsserted(
                command,
                () -> assertThatCode(() -> program.ask(command, "done ")).doesNotThrowAnyException());
    }

    private Optional<String> read(String server) {
        URI uri = URI.create("http://%s/nacos/v1/ns/instance/list?namespaceId=%s&serviceName=%s"
                .formatted(server, NacosServer.NAMESPACE, Provider.SERVICE));
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(uri).timeout(Timeouts.EVENT).build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                return Optional.empty();
            }
            return Optional.of(JSON.readTree(response.body())
                    .path("hosts")
                    .valueStream()
                    .filter(each -> each.path("enabled").asBoolean())
                    .map(each -> each.path("ip").asText()
                            + '*'
                            + each.path("weight").asDouble()
                            + '*'
                            + each.at("/metadata/lane").asText()
                            + '*'
                            + each.path("healthy").asBoolean())
                    .collect(Collectors.joining(",")));
        } catch (IOException | InterruptedException stopped) {
            return Optional.empty();
        }
    }
}
