// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.grpc.Channel;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Lifetime;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetNamespaceRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The things of which a user can have many, each with an operation that touches all of them. */
enum TenfoldCase {
    /** It is measured first, because the others add events. A server keeps 500. */
    AUDIT("events of the audit log: list them", 50) {
        @Override
        void add(Api api, int number) {
            var unused = api.operator().setNamespace(namespace(0, number));
        }

        @Override
        void use(Api api, int count, int round) {
            var unused = api.operator().listAuditEvents(ListAuditEventsRequest.getDefaultInstance());
        }
    },

    INSTANCES("instances of a service: change one, list them", 100) {
        @Override
        void add(Api api, int number) {
            register(api, "instances", number, 1, 0);
        }

        @Override
        void use(Api api, int count, int round) {
            register(api, "instances", round % count, 1, round);
            list(api, "instances");
        }
    },

    METADATA("keys in the metadata of an instance: change them, list it", 10) {
        @Override
        void use(Api api, int count, int round) {
            register(api, "metadata", 0, count, round);
            list(api, "metadata");
        }
    },

    SUBSCRIPTIONS("subscriptions of a client: connect, subscribe, leave", 100) {
        @Override
        void use(Api api, int count, int round) {
            ClientGroup group = api.streams();
            List<BenchClient> client = group.connect(1, Lifetime.CONNECTION);
            List<byte[]> requests = IntStream.range(0, count)
                    .mapToObj(i -> group.wire().subscribe(Names.service(i)))
                    .toList();
            RequestStats stats = new RequestStats(group.wire());
            group.runClosedLoop(client, List.of(RequestSequence.of(requests)), DEPTH, stats);
            group.disconnect(client);
            if (stats.refused() > 0) {
                throw new BenchException(stats.refused() + " subscriptions were refused");
            }
        }
    },

    NAMESPACES("namespaces: change one, list them", 90) {
        @Override
        void add(Api api, int number) {
            var unused = api.operator().setNamespace(namespace(number, 0));
        }

        @Override
        void use(Api api, int count, int round) {
            var unused = api.operator().setNamespace(namespace(round % count, round));
            var unusedList = api.operator().listNamespaces(ListNamespacesRequest.getDefaultInstance());
        }
    },

    /** Tokens are kept like users, but need no slow hash of a password. */
    USERS("users with tokens: replace one, list them", 90) {
        @Override
        void add(Api api, int number) {
            var unused = api.operator()
                    .createToken(CreateTokenRequest.newBuilder()
                            .setName("t" + number)
                            .build());
        }

        @Override
        void use(Api api, int count, int round) {
            var unused = api.operator()
                    .deleteToken(DeleteTokenRequest.newBuilder()
                            .setName("t" + round % count)
                            .build());
            add(api, round % count);
            var unusedList = api.operator().listPrincipals(ListPrincipalsRequest.getDefaultInstance());
        }
    },

    HISTORY("versions of a configuration: list them", 10) {
        @Override
        void add(Api api, int number) {
            publish(api, "history", number);
        }

        @Override
        void use(Api api, int count, int round) {
            var unused = api.configs()
                    .history(ConfigHistoryRequest.newBuilder()
                            .setKey(key("history"))
                            .build());
        }
    },

    CONFIGURATIONS("configurations: change one, list a page", 1_000) {
        @Override
        void add(Api api, int number) {
            publish(api, "c" + number, 0);
        }

        @Override
        void use(Api api, int count, int round) {
            publish(api, "c" + round % count, round);
            var unused = api.configs().list(ListConfigsRequest.getDefaultInstance());
        }
    },

    SERVICES("services at one address: register, go missing, lose the address to others", 500) {
        @Override
        void use(Api api, int count, int round) {
            new Departures(api, round).ofServices(count);
        }
    },

    ADDRESSES("addresses of one client: register, go missing", 1_000) {
        @Override
        void use(Api api, int count, int round) {
            new Departures(api, round).ofAddresses(count);
        }
    },

    CLIENTS("clients: connect, register, go missing at once", 500) {
        @Override
        void use(Api api, int count, int round) {
            new Departures(api, round).ofClients(count);
        }
    };

    private static final int DEPTH = 16;

    final String label;
    final int usual;

    TenfoldCase(String label, int usual) {
        this.label = label;
        this.usual = usual;
    }

    /**
     * The ways to one server.
     *
     * @param graceful clients with a grace period
     */
    record Api(Channel channel, ClientGroup streams, ClientGroup graceful) {

        OperatorGrpc.OperatorBlockingStub operator() {
            return OperatorGrpc.newBlockingStub(channel);
        }

        ConfigGrpc.ConfigBlockingStub configs() {
            return ConfigGrpc.newBlockingStub(channel);
        }

        RegistryGrpc.RegistryBlockingStub registry() {
            return RegistryGrpc.newBlockingStub(channel);
        }
    }

    /** Makes one more of them, unless each use makes its own. */
    void add(Api api, int number) {}

    /** Does the operation once. Each call has another {@code round}, so that a change has a new value. */
    abstract void use(Api api, int count, int round);

    private static SetNamespaceRequest namespace(int number, int version) {
        return SetNamespaceRequest.newBuilder()
                .setNamespace(Namespace.newBuilder().setId("n" + number).setDescription(Names.version(version)))
                .build();
    }

    private static void register(Api api, String service, int number, int keys, int version) {
        Instance.Builder instance = Instance.newBuilder()
                .setIp("127.0.0.9")
                .setPort(1 + number)
                .putAllMetadata(
                        Map.of("preserved.heart.beat.timeout", "3600000", "preserved.ip.delete.timeout", "3600000"));
        for (int i = 0; i < keys; i++) {
            instance.putMetadata("k" + i, String.valueOf(version));
        }
        var unused = api.registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(ServiceRef.newBuilder().setName(service))
                        .setInstance(instance)
                        .build());
    }

    private static void list(Api api, String service) {
        var unused = api.registry()
                .listInstances(ListInstancesRequest.newBuilder()
                        .setService(ServiceRef.newBuilder().setName(service))
                        .build());
    }

    private static ConfigKey key(String name) {
        return ConfigKey.newBuilder().setDataId(name).build();
    }

    private static void publish(Api api, String name, int version) {
        var unused = api.configs()
                .publish(PublishConfigRequest.newBuilder()
                        .setKey(key(name))
                        .setContent(name + '=' + version)
                        .build());
    }
}
