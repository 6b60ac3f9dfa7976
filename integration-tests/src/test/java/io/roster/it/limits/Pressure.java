// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.v1.WatchServicesRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A way in which one team makes the server hold more and more. See {@code BUDGETS.md}. */
enum Pressure {
    CONNECTIONS("bytes of memory", team -> i -> team.client(team.connect())),

    STREAMS("bytes of memory", team -> {
        List<GrpcPort> ports =
                IntStream.range(0, 10).mapToObj(i -> team.connect()).toList();
        return i -> team.client(ports.get(i % ports.size()));
    }),

    SUBSCRIPTIONS("bytes of memory", team -> {
        List<String> services = names("service", 200);
        Team.Client provider = team.client(team.connect());
        for (String service : services) {
            provider.register(service, instances(0, 1, ""));
        }
        return i -> team.client(team.connect()).subscribe(services);
    }),

    SUBSCRIPTIONS_TO_MISSING_SERVICES("subscribed services that do not exist", team -> {
        GrpcPort port = team.connect();
        return i -> team.client(port).subscribe(names(i + "x".repeat(400), 200));
    }),

    NACOS_CLIENTS("bytes of memory", team -> i -> new NacosSession(team).subscribe("orders", "")),

    NACOS_SUBSCRIPTIONS("bytes of memory", team -> {
        List<NacosSession> sessions = new ArrayList<>();
        String clusters = String.join(",", names("c".repeat(60), 60));
        return i -> {
            if (i % 500 == 0) {
                sessions.add(new NacosSession(team));
            }
            sessions.get(i / 500).subscribe("service" + i % 500, clusters);
        };
    }),

    UDP_SUBSCRIPTIONS("udp-subscription", team -> {
        String rejections = "roster_refusals_total{of=\"udp-subscription\"}";
        double before = team.server().metrics().getOrDefault(rejections, 0.0);
        return i -> {
            // The poll itself succeeds, with or without a subscription.
            team.nacos("GET /v1/ns/instance/list?clientIP=127.0.0.1&udpPort=9&clusters=a&serviceName=service" + i);
            if (i % 100 == 0 && team.server().metrics().getOrDefault(rejections, 0.0) > before) {
                throw new Team.RejectedException(rejections);
            }
        };
    }),

    CONFIGURATION_WATCHES("names that clients listen to", team -> {
        GrpcPort port = team.connect();
        return i -> {
            WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder();
            names(i + "x".repeat(200), 200)
                    .forEach(name -> request.addSelectors(ConfigSelector.newBuilder()
                            .setNamespace(team.name())
                            .setDataId(name)));
            team.first(port, "roster.v1.Config/Watch", request.build());
        };
    }),

    WATCHES_OF_SERVICE_NAMES("names that clients listen to", team -> {
        GrpcPort port = team.connect();
        Team.Client provider = team.client(port);
        for (String service : names("service", 500)) {
            provider.register(service, instances(0, 1, ""));
        }
        WatchServicesRequest request =
                WatchServicesRequest.newBuilder().setNamespace(team.name()).build();
        return i -> team.first(port, "roster.v1.Registry/WatchServices", request);
    }),
    HEALTH_WATCHES("bytes of memory", team -> {
        List<GrpcPort> ports = new ArrayList<>();
        return i -> {
            // A connection can have 16.
            if (i % 16 == 0) {
                ports.add(team.connect());
                team.client(ports.get(i / 16));
            }
            team.first(ports.get(i / 16), "grpc.health.v1.Health/Watch", Empty.getDefaultInstance());
        };
    }),
    NACOS_LISTENERS(
            "names that clients listen to",
            team -> i -> new NacosSession(team).listen(names(i + "x".repeat(200), 500))),
    FUZZY_WATCHES("names that clients listen to", team -> i -> {
        NacosSession session = new NacosSession(team);
        for (String pattern : names("*", 20)) {
            session.watch("ConfigFuzzyWatchRequest", pattern);
        }
    }),
    PATTERNS_OF_SERVICES(
            "pattern count is over limit",
            team -> i -> new NacosSession(team).watch("NamingFuzzyWatchRequest", i + "*")),
    LONG_POLLS("names that clients listen to", Pressure::polls),
    XDS_RESOURCES("names that clients listen to|bytes of memory", team -> {
        GrpcPort port = team.connect();
        return i -> {
            DiscoveryRequest request = DiscoveryRequest.newBuilder()
                    .setTypeUrl("type.googleapis.com/envoy.config.listener.v3.Listener")
                    .addAllResourceNames(names(team.name() + "/G/" + i + "x".repeat(200), 500))
                    .build();
            String method = AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod()
                    .getFullMethodName();
            Team.first(team.start(port, method, request.toByteString()));
        };
    }),
    VIEWS("views of", team -> {
        GrpcPort port = team.connect();
        return i -> team.client(port).subscribe("orders", "cluster" + i);
    }),
    INSTANCES("registry.bytes", team -> {
        GrpcPort port = team.connect();
        return i -> team.client(port).register("orders", instances(i, 20, "m".repeat(10_000)));
    }),

    SERVICES("registry.bytes", team -> {
        GrpcPort port = team.connect();
        List<Team.Client> clients = List.of(team.client(port), team.client(port), team.client(port), team.client(port));
        return i -> clients.get(i % clients.size()).register(i + "s".repeat(500), instances(0, 1, ""));
    }),

    PERSISTENT_INSTANCES("registry.bytes|persistent instances", team -> i -> {
        String names = "'service':{'namespace':'$','name':'db" + i + "'},'instance':{'ip':'127.0.0.1','port':1";
        team.call(
                "Registry/RegisterInstance",
                "{" + names + ",'ephemeral':false,'metadata':{'m':'" + "m".repeat(16_000) + "'}}}");
        team.onClose(() -> team.call("Registry/DeregisterInstance", "{" + names + "},'ephemeral':false}"));
    }),

    OVERRIDES("max-overrides", team -> i -> {
        String names = "'service':{'namespace':'$','name':'orders'},'instance':{'ip':'127.0.0.1','port':" + i + "}";
        team.call("Operator/SetOverride", "{" + names + ",'enabled':false}");
        team.onClose(() -> team.call("Operator/RemoveOverride", "{" + names + "}"));
    }),

    DRAINED_INSTANCES("max-overrides", team -> {
        Team.Client provider = team.client(team.connect());
        return i -> {
            provider.register("orders", instances(i, 20, ""));
            drain(team, address(i), "");
        };
    }),

    HELD_DRAINS("held drains", team -> i -> drain(team, address(i), ",'hold':true")),

    WAITS_FOR_SUBSCRIBERS("wait", team -> {
        GrpcPort port = team.connect();
        Team.Client provider = team.client(port);
        List<GrpcPort.Started> waits = new ArrayList<>();
        WaitForPropagationRequest request = WaitForPropagationRequest.newBuilder()
                .setService(team.service("orders"))
                .setRevision(Integer.MAX_VALUE)
                .setTimeoutMs(20_000)
                .build();
        return i -> {
            provider.register("orders", instances(0, 1, ""));
            GrpcPort.Started wait = team.start(port, "roster.v1.Operator/WaitForPropagation", request.toByteString());
            wait.call.halfClose();
            waits.add(wait);
            for (GrpcPort.Started each : waits) {
                if (each.first.isDone()) {
                    Team.first(each);
                }
            }
        };
    }),

    DRY_RUNS("calls of operators", team -> {
        team.client(team.connect()).register("orders", instances(0, 100, ""));
        RehearseRequest.Builder request = RehearseRequest.newBuilder();
        request.getSelectorBuilder()
                .getScopedBuilder()
                .setIp(address(0))
                .getScopeBuilder()
                .setNamespace(team.name());
        return new Flood(team, "Drains/Rehearse", request.build(), 500);
    }),
    EXPORTS(
            "exports",
            team -> new Flood(
                    team,
                    "Config/Export",
                    ExportConfigsRequest.newBuilder().setNamespace(team.name()).build(),
                    30)),
    IMPORTS("imports that wait", team -> {
        ByteString.Output archive = ByteString.newOutput();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("G/large.json"));
            zip.write(("[" + "1,".repeat(50_000) + "1]").getBytes(UTF_8));
        }
        ImportConfigsRequest.Builder request = ImportConfigsRequest.newBuilder()
                .setNamespace(team.name())
                .setArchive(archive.toByteString())
                .setCheckOnly(true);
        return new Flood(team, "Config/Import", request.build(), 1_200);
    }),
    COMMANDS_OF_THE_LOG("waiting for the disk", team -> {
        // It sets nothing, so nothing remains.
        SetServiceRequest.Builder request = SetServiceRequest.newBuilder().setService(team.service("busy"));
        return new Flood(team, "Operator/SetService", request.build(), 6_000);
    }),
    CONSOLE_PAGES("open pages", team -> unread(team, "GET /ui/events?service=orders&namespace=" + team.name())),
    UNREAD_RESPONSES(
            "max-unread-bytes",
            team -> unread(
                    team,
                    "GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&tenant=" + team.name() + "&dataId="
                            + BudgetsIT.LARGE)),

    LARGE_STALLED_REQUESTS("max-partial-message-bytes", team -> stalled(team, 1 << 20)),

    SMALL_STALLED_REQUESTS("max-partial-message-bytes", team -> stalled(team, 60_000));

    /** The limit in the error, as a regular expression. */
    private final String limit;

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Start start;

    /** Makes the server hold more, or throws {@link Team.RejectedException}. */
    @FunctionalInterface
    interface Push {
        void push(int number) throws Exception;
    }

    @FunctionalInterface
    private interface Start {
        Push of(Team team) throws Exception;
    }

    Pressure(String limit, Start start) {
        this.limit = limit;
        this.start = start;
    }

    String limit() {
        return limit;
    }

    Push start(Team team) throws Exception {
        return start.of(team);
    }

    static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + '-' + i).toList();
    }

    /** Instances on the host with this number. */
    static List<Instance> instances(int host, int count, String metadata) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(port -> Instance.newBuilder().setIp(address(host)).setPort(port))
                .map(each -> (metadata.isEmpty() ? each : each.putMetadata("m", metadata)).build())
                .toList();
    }

    static String address(int host) {
        return "127.1." + host / 200 + '.' + (1 + host % 200);
    }

    static void drain(Team team, String ip, String more) throws IOException {
        String selector = "{'selector':{'scoped':{'ip':'" + ip + "','scope':{'namespace':'$'}}}";
        team.call("Drains/Drain", selector + ",'force':true,'timeoutMs':1" + more + "}");
        team.onClose(() -> team.call("Drains/Undrain", selector + "}"));
    }

    private static Push unread(Team team, String route) {
        return i -> {
            Socket socket = team.begin(route, "", 0, "");
            String status = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
            if (!status.endsWith("200")) {
                throw new Team.RejectedException(status + rest(socket));
            }
        };
    }

    private static Push stalled(Team team, int bytes) {
        List<Socket> sockets = new ArrayList<>();
        return i -> {
            try {
                sockets.add(team.begin(
                        "POST /roster.v1.Config/Publish",
                        "Content-Type: application/json\r\n",
                        bytes,
                        " ".repeat(bytes - 1)));
            } catch (SocketException closedEarly) {
                // The error of a later request names the limit.
            }
            checkUnanswered(sockets);
        };
    }

    private static Push polls(Team team) {
        List<Socket> sockets = new ArrayList<>();
        String headers = "Content-Type: application/x-www-form-urlencoded\r\nLong-Pulling-Timeout: 60000\r\n";
        return i -> {
            String form = names(i + "x".repeat(200), 100).stream()
                    .map(dataId -> dataId + "%02G%02%02" + team.name() + "%01")
                    .collect(joining("", "Listening-Configs=", ""));
            sockets.add(team.begin("POST /nacos/v1/cs/configs/listener", headers, form.length(), form));
            // A round trip keeps the polls from arriving faster than the server reads them.
            team.nacos("GET /v1/ns/instance/list?serviceName=orders");
            checkUnanswered(sockets);
        };
    }

    private static void checkUnanswered(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            if (socket.getInputStream().available() > 0) {
                throw new Team.RejectedException(rest(socket));
            }
        }
    }

    private static String rest(Socket socket) throws IOException {
        socket.shutdownOutput();
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
