// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.grpc.ManagedChannel;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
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

/** Reads a configuration that is as long as a list of instances, and then that list, with several unary calls at a time. */
final class ConfigReadsWorkload implements Workload {

    private static final ConfigKey KEY =
            ConfigKey.newBuilder().setDataId("bench").build();

    @Override
    public String name() {
        return "config-reads";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NativeProtocol;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        ManagedChannel channel = server.loops().openChannel(server.address());
        UnaryCalls calls = new UnaryCalls(plan.depth(64, group.wire()));
        return new Reads(server, group, channel, calls, plan);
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
