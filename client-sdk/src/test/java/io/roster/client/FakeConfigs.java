// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayDeque;
import java.util.Deque;

/** One configuration whose content is its revision, at first 1. Reads wait until the test answers them. */
final class FakeConfigs extends ConfigGrpc.ConfigImplBase {
    final Deque<StreamObserver<Configuration>> reads = new ArrayDeque<>();
    final Deque<StreamObserver<ConfigEvent>> watches = new ArrayDeque<>();

    /** If false, events omit the content, as they do for a large configuration. */
    boolean sendsContent = true;

    @Override
    public void get(GetConfigRequest request, StreamObserver<Configuration> response) {
        reads.add(response);
    }

    @Override
    public void watch(WatchConfigsRequest request, StreamObserver<ConfigEvent> events) {
        watches.add(events);
        push(1, 1);
    }

    void push(long eventRevision, long revision) {
        Configuration config = sendsContent
                ? version(revision)
                : version(revision).toBuilder().clearContent().build();
        watches.getLast()
                .onNext(ConfigEvent.newBuilder()
                        .setRevision(eventRevision)
                        .setConfig(config)
                        .build());
    }

    void answerRead(long revision) {
        reads.getLast().onNext(version(revision));
        reads.removeLast().onCompleted();
    }

    private static Configuration version(long revision) {
        return Configuration.newBuilder()
                .setRevision(revision)
                .setContent(Long.toString(revision))
                .build();
    }
}
