// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.demo;

import io.grpc.ManagedChannel;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.ScopedSelector;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The applications of the demo, and what their operator has done so far. Used by one thread at a time. */
final class SampleShop implements AutoCloseable {

    private static final String PROD = "prod";
    private static final String STAGING = "staging";
    private static final long START_TIMEOUT_MS = 120_000;

    private static final SampleApplication CATALOG = new SampleApplication(PROD, "catalog", 3, 0, List.of("inventory"));
    private static final SampleApplication PAYMENTS = new SampleApplication(PROD, "payments", 3, 0, List.of());
    private static final List<SampleApplication> APPLICATIONS = List.of(
            new SampleApplication(PROD, "storefront", 3, 0, List.of("catalog", "checkout", "orders")),
            new SampleApplication(PROD, "checkout", 3, 0, List.of("orders", "payments")),
            new SampleApplication(PROD, "orders", 12, 1, List.of("inventory", "payments", "shipping")),
            CATALOG,
            PAYMENTS,
            new SampleApplication(PROD, "inventory", 3, 0, List.of()),
            new SampleApplication(PROD, "shipping", 2, 2, List.of()),
            new SampleApplication(STAGING, "storefront", 1, 0, List.of("orders")),
            new SampleApplication(STAGING, "orders", 3, 0, List.of()));

    private final int serverPort;
    private final ManagedChannel channel;
    private final List<SampleClient> clients = new ArrayList<>();

    SampleShop(int serverPort) {
        this.serverPort = serverPort;
        channel = SampleClient.channelTo(serverPort);
    }

    /** Starts the applications, then makes the changes that give the console something to show. */
    void open() throws IOException {
        for (String id : List.of(PROD, STAGING)) {
            OperatorGrpc.newBlockingStub(channel)
                    .setNamespace(SetNamespaceRequest.newBuilder()
                            .setNamespace(Namespace.newBuilder().setId(id).setDescription("Sample data of roster demo"))
                            .build());
        }
        ConfigGrpc.ConfigBlockingStub configs = ConfigGrpc.newBlockingStub(channel);
        for (SampleApplication app : APPLICATIONS) {
            configs.publish(change(app, app.namespace().equals(PROD) ? 20 : 5, "first version"));
            start(app);
        }
        configs.publish(change(PAYMENTS, 500, "larger pool for the sale"));
        DrainsGrpc.newBlockingStub(channel)
                .drain(DrainAllRequest.newBuilder()
                        .setSelector(InstanceSelector.newBuilder()
                                .setScoped(ScopedSelector.newBuilder()
                                        .setZone("zone-c")
                                        .setScope(DrainScope.newBuilder().setNamespace(STAGING))))
                        .setReason("Sample: network maintenance")
                        .build());
        configs.startRollout(StartRolloutRequest.newBuilder()
                .setPublish(change(CATALOG, 40, "double the pool"))
                .setSteps("34%:10m,100%:10m")
                .build());
    }

    @Override
    public void close() {
        channel.shutdownNow();
        clients.forEach(SampleClient::close);
    }

    private static PublishConfigRequest change(SampleApplication app, int poolSize, String message) {
        return PublishConfigRequest.newBuilder()
                .setKey(app.config())
                .setType("yaml")
                .setContent(SampleConfig.content(app, poolSize))
                .setMessage("Sample: " + message)
                .build();
    }

    private void start(SampleApplication app) throws IOException {
        for (int index = 0; index < app.instances(); index++) {
            SampleClient client = new SampleClient(app, index, serverPort);
            clients.add(client);
            Threads.await(client.start(), START_TIMEOUT_MS, "starting the sample application " + app.name());
        }
    }
}
