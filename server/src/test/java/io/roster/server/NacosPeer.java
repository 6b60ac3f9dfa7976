// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import java.util.Map;

/** A connection of a Nacos client that reports an address. */
final class NacosPeer {
    private final ManagedChannel channel;
    private final String reportedIp;
    private final ReceivedStream<Payload> pushes = new ReceivedStream<>();
    private final StreamObserver<Payload> stream;
    private Map<String, String> headers = Map.of();

    NacosPeer(ManagedChannel channel, String reportedIp) throws InterruptedException {
        this.channel = channel;
        this.reportedIp = reportedIp;

        stream = BiRequestStreamGrpc.newStub(channel).requestBiStream(pushes);
        stream.onNext(payload("ConnectionSetupRequest", "{'abilityTable':{}}"));
        pushes.next();
    }

    /** Later requests have this token, where real clients put it. */
    NacosPeer sending(String token) {
        headers = Map.of("accessToken", token);
        return this;
    }

    /** What the server sends on its stream. */
    ReceivedStream<Payload> pushes() {
        return pushes;
    }

    /** Ends its stream, as the Java client does when it is shut down. */
    void shutDown() {
        stream.onCompleted();
    }

    /** Waits for a request of the server with this type; returns its body. */
    String awaitPush(String type) throws InterruptedException {
        Payload push = pushes.next();
        return push.getMetadata().getType().equals(type)
                ? push.getBody().getValue().toStringUtf8()
                : awaitPush(type);
    }

    String subscribe(String service) {
        return ask(
                "SubscribeServiceRequest",
                "{'serviceName':'" + service + "','groupName':'DEFAULT_GROUP','subscribe':true}");
    }

    /** Sends JSON that is written with single quotes; returns the body of the response. */
    String ask(String type, String json) {
        return RequestGrpc.newBlockingStub(channel)
                .request(payload(type, json))
                .getBody()
                .getValue()
                .toStringUtf8();
    }

    private Payload payload(String type, String json) {
        return Payload.newBuilder()
                .setMetadata(Metadata.newBuilder()
                        .setType(type)
                        .setClientIp(reportedIp)
                        .putAllHeaders(headers))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json.replace('\'', '"'))))
                .build();
    }
}
