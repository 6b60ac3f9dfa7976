// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.AcknowledgeConfigResponse;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayDeque;
import java.util.Deque;

/** A Config service whose events the test writes. It confirms all reports at once. */
final class ScriptedConfigs extends ConfigGrpc.ConfigImplBase {
    final Deque<WatchConfigsRequest> requests = new ArrayDeque<>();
    final Deque<ServerCallStreamObserver<ConfigEvent>> watches = new ArrayDeque<>();
    final Deque<StreamObserver<Configuration>> reads = new ArrayDeque<>();
    final Deque<AcknowledgeConfigRequest> reports = new ArrayDeque<>();

    /** False for a server of 0.9. */
    boolean takesSeveralReports = true;

    private final TestNetwork network;

    /** Starts at the address "a:1". */
    ScriptedConfigs(TestNetwork network) {
        this.network = network;
        network.start("a:1", new FakeServer().bindService(), bindService());
    }

    static Configuration.Builder version(String dataId, long revision, String content) {
        return Configuration.newBuilder()
                .setKey(ConfigKey.newBuilder()
                        .setNamespace("public")
                        .setGroup(ServiceName.DEFAULT_GROUP)
                        .setDataId(dataId))
                .setRevision(revision)
                .setContent(content);
    }

    /** An event after which more follow. */
    static ConfigEvent.Builder event(Configuration.Builder version) {
        return ConfigEvent.newBuilder().setConfig(version);
    }

    /** Sends a version as the last change. */
    void push(Configuration.Builder version) {
        send(event(version).setRevision(version.getRevision()));
    }

    /** Sends events on the last watch, and then lets the client work. */
    void send(ConfigEvent.Builder... events) {
        network.run();
        for (ConfigEvent.Builder event : events) {
            watches.getLast().onNext(event.build());
        }
        network.run();
    }

    /** Breaks the last watch, and waits for the next one. */
    void breakWatch() {
        watches.getLast().onError(Status.UNAVAILABLE.asException());
        network.advance(1_000);
    }

    void answerRead(Configuration.Builder version) {
        StreamObserver<Configuration> read = reads.remove();
        read.onNext(version.build());
        read.onCompleted();
        network.run();
    }

    @Override
    public void watch(WatchConfigsRequest request, StreamObserver<ConfigEvent> events) {
        requests.add(request);
        watches.add((ServerCallStreamObserver<ConfigEvent>) events);
    }

    @Override
    public void get(GetConfigRequest request, StreamObserver<Configuration> response) {
        reads.add(response);
    }

    @Override
    public void acknowledge(AcknowledgeConfigRequest request, StreamObserver<AcknowledgeConfigResponse> response) {
        reports.add(request);
        response.onNext(AcknowledgeConfigResponse.newBuilder()
                .setTookAlsoApplied(takesSeveralReports)
                .build());
        response.onCompleted();
    }
}
