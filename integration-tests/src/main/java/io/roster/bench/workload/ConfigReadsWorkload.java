// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.grpc.ManagedChannel;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.WireProtocol;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Snapshot;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Reads a configuration with several unary calls at a time. Over the native protocol, it is as long as a list of
 * instances, and that list is read afterwards. Over Nacos's protocol it has 1 KB.
 */
final class ConfigReadsWorkload implements Workload {

    private static final int NACOS_CONTENT_LENGTH = 1_024;

    private static final ConfigKey KEY =
            ConfigKey.newBuilder().setDataId("bench").build();

    @Override
    public String name() {
        return "config-reads";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NativeProtocol || wire instanceof NacosProtocol;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        if (group.wire() instanceof NacosProtocol) {
            return overNacos(server, group, plan);
        }
        ManagedChannel channel = server.loops().openChannel(server.address());
        UnaryCalls calls = new UnaryCalls(plan.depth(64, group.wire()));
        return new Reads(server, group, channel, calls, plan);
    }

    private static Trial overNacos(MeasuredServer server, ClientGroup group, Plan plan) {
        DurableProbe.awaitAll(server);
        WireProtocol wire = group.wire();
        List<BenchClient> clients = group.connect(plan.clients(1), Lifetime.CONNECTION);
        BenchClient first = clients.get(0);
        byte[] read = NacosProtocol.read(KEY.getDataId());
        CountDownLatch readable = new CountDownLatch(1);
        // Nacos acknowledges a publish before it can be read.
        group.request(
                first,
                wire.publish(KEY.getDataId(), "x".repeat(NACOS_CONTENT_LENGTH)),
                () -> first.requestUntil(read, wire::isSuccess, readable::countDown));
        group.await(readable, "the configuration");
        return new RepeatedRequests(
                server,
                group,
                clients,
                Collections.nCopies(clients.size(), read),
                plan.depth(64, wire),
                plan.rate(0),
                plan.seconds(2));
    }

    private static final class Reads implements Trial {

        private final MeasuredServer server;
        private final ClientGroup group;
        private final ManagedChannel channel;
        private final UnaryCalls calls;
        private final double seconds;
        private final ListInstancesRequest list;

        Reads(MeasuredServer server, ClientGroup group, ManagedChannel channel, UnaryCalls calls, Plan plan) {
            this.server = server;
            this.group = group;
            this.channel = channel;
            this.calls = calls;
            this.seconds = plan.seconds(2);
            InitialInstances.register(group, 1, plan.instances(50));
            this.list = ListInstancesRequest.newBuilder()
                    .setService(ServiceRef.newBuilder().setName(Names.service(0)))
                    .build();
            int length =
                    RegistryGrpc.newBlockingStub(channel).listInstances(list).getSerializedSize();
            var unused = ConfigGrpc.newBlockingStub(channel)
                    .publish(PublishConfigRequest.newBuilder()
                            .setKey(KEY)
                            .setContent("x".repeat(length))
                            .build());
        }

        @Override
        public Round run() {
            GetConfigRequest read = GetConfigRequest.newBuilder().setKey(KEY).build();
            Measurement measurement = server.measurement(group);
            measurement.start();
            long reads = calls.<Configuration>run(
                    seconds, answer -> ConfigGrpc.newStub(channel).get(read, answer));
            measurement.stop();
            long lists = calls.<Snapshot>run(
                    seconds, answer -> RegistryGrpc.newStub(channel).listInstances(list, answer));
            return measurement
                    .round(new RequestStats(server.wire()), reads)
                    .with(Figure.PER_LIST, (double) reads / lists);
        }

        @Override
        public void close() {
            channel.shutdownNow();
            group.close();
        }
    }
}
