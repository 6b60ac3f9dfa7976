// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Channel;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;

/** A watch of one configuration by a client that reports what it has applied. */
final class ReportingWatch {

    private final ConfigKey key;
    private final long id;
    private final ReceivedStream<ConfigEvent> events = new ReceivedStream<>();

    /** Its process is {@code p} followed by the ID. */
    ReportingWatch(Channel channel, String name, long id, long afterRevision) {
        this.key = Site.config(name);
        this.id = id;
        ConfigGrpc.newStub(channel)
                .watch(
                        WatchConfigsRequest.newBuilder()
                                .addSelectors(ConfigSelector.newBuilder()
                                        .setNamespace(key.getNamespace())
                                        .setDataId(key.getDataId()))
                                .setWatchId(id)
                                .setProcess("p" + id)
                                .setAfterRevision(afterRevision)
                                .build(),
                        events);
    }

    ConfigEvent nextEvent() throws InterruptedException {
        return events.next();
    }

    /** Skips events until one has this content, and returns its revision. */
    long await(String content) throws InterruptedException {
        Configuration config;
        do {
            config = nextEvent().getConfig();
        } while (!config.getContent().equals(content));
        return config.getRevision();
    }

    AcknowledgeConfigRequest report(long revision, String error) {
        return AcknowledgeConfigRequest.newBuilder()
                .setKey(key)
                .setWatchId(id)
                .setRevision(revision)
                .setError(error)
                .build();
    }
}
