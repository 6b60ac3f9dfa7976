// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.subscription.Digest;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.WatchServicesRequest;
import io.roster.proto.v1.WatchServicesResponse;
import io.roster.proto.v1.Welcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The server side of the native protocol for tests. By default it accepts everything; tests can make it refuse, stay
 * silent, send wrong digests or drop streams. Its lists contain what the test sets, not what clients register.
 */
final class FakeServer extends RegistryGrpc.RegistryImplBase {
    /** The list of one service. */
    private record Listed(long revision, List<Instance> instances) {}

    /** The stream of one client. */
    final class Stream implements StreamObserver<ClientMessage> {
        final List<ClientMessage> received = new CopyOnWriteArrayList<>();
        private final StreamObserver<ServerMessage> out;
        boolean isHalfClosed;
        boolean isBroken;

        Stream(StreamObserver<ServerMessage> out) {
            this.out = out;
        }

        @Override
        public void onNext(ClientMessage message) {
            received.add(message);
            boolean isLeft = message.getHello().getLeavingServerId().equals(welcome.getServerId());
            Reply.Builder reply = isLeft ? refused(Reply.Code.CODE_UNAVAILABLE, "") : answers.apply(message);
            if (reply == null) {
                return;
            }
            if (message.hasHello()) {
                send(ServerMessage.newBuilder().setWelcome(welcome));
            }
            send(ServerMessage.newBuilder().setReply(reply.setRequestId(message.getRequestId())));
            if (message.hasSubscribe() && reply.getCode() == Reply.Code.CODE_OK) {
                subscribe(message.getSubscribe());
            }
        }

        @Override
        public void onError(Throwable failure) {
            isBroken = true;
        }

        @Override
        public void onCompleted() {
            isHalfClosed = true;
            if (endsHalfClosedStreams) {
                out.onCompleted();
            }
        }

        void send(ServerMessage.Builder message) {
            out.onNext(message.build());
        }

        void snapshot(String service, View view) {
            send(ServerMessage.newBuilder().setSnapshot(snapshotOf(service, view)));
        }

        void goAway(long delayMs) {
            send(ServerMessage.newBuilder()
                    .setGoAway(GoAway.newBuilder()
                            .setReason(GoAway.Reason.REASON_SHUTDOWN)
                            .setReconnectDelayMs(delayMs)));
        }

        void drop() {
            isBroken = true;
            out.onError(io.grpc.Status.UNAVAILABLE.withDescription("dropped").asRuntimeException());
        }

        /** Ends the stream with a status that asks the client to retry later. */
        void refuse(long retryAfterMs) {
            isBroken = true;
            io.grpc.Metadata trailers = new io.grpc.Metadata();
            trailers.put(
                    io.grpc.Metadata.Key.of("grpc-retry-pushback-ms", io.grpc.Metadata.ASCII_STRING_MARSHALLER),
                    Long.toString(retryAfterMs));
            out.onError(io.grpc.Status.RESOURCE_EXHAUSTED.asRuntimeException(trailers));
        }

        /** The received messages of this kind, such as "REGISTER". */
        List<ClientMessage> received(ClientMessage.BodyCase kind) {
            return received.stream()
                    .filter(message -> message.getBodyCase() == kind)
                    .toList();
        }

        private void subscribe(Subscribe subscribe) {
            String service = subscribe.getService().getName();
            boolean isCurrent = subscribe.hasHave()
                    && subscribe.getHave().getEpoch() == welcome.getEpoch()
                    && subscribe.getHave().getRevision() == listed(service).revision();
            if (!isCurrent) {
                boolean isOld = subscribe.hasHave() && subscribe.getHave().getEpoch() != welcome.getEpoch();
                Snapshot whole = snapshotOf(service, ProtoMapper.view(subscribe.getView())).toBuilder()
                        .setStartupGrace(inStartupGrace && isOld)
                        .build();
                parts(whole, instancesPerMessage)
                        .forEach(part -> send(ServerMessage.newBuilder().setSnapshot(part)));
            }
        }
    }

    final List<Stream> streams = new CopyOnWriteArrayList<>();

    /** The WatchServices calls, to which the test responds. */
    final List<ServerCallStreamObserver<WatchServicesResponse>> serviceWatches = new CopyOnWriteArrayList<>();

    Welcome welcome = Welcome.newBuilder()
            .setClientId("c1")
            .setServerId("s1")
            .setEpoch(1)
            .setHeartbeatIntervalMs(5_000)
            .build();
    /** Answers a message; null means that the server does not answer. */
    volatile Function<ClientMessage, Reply.Builder> answers = message -> ok();

    /** Whether unary calls are answered with UNAVAILABLE. */
    boolean isUnavailable;
    /** Whether the server ends its side of a stream that the client has half-closed. */
    boolean endsHalfClosedStreams = true;
    /** Whether a snapshot for a client with a list of an earlier epoch has the startup grace flag. */
    boolean inStartupGrace;
    /** The server answers a subscription with several messages if the list is longer. */
    int instancesPerMessage = Integer.MAX_VALUE;
    /** Added to each digest that the server sends. */
    long digestError;

    private final Map<String, Listed> lists = new TreeMap<>();

    static Reply.Builder ok() {
        return Reply.newBuilder().setCode(Reply.Code.CODE_OK);
    }

    static Reply.Builder refused(Reply.Code code, String field) {
        return Reply.newBuilder().setCode(code).setMessage("refused").setField(field);
    }

    Stream stream() {
        return streams.get(streams.size() - 1);
    }

    /** Sets the list of a service without sending it. */
    void list(String service, long revision, Instance... instances) {
        lists.put(service, new Listed(revision, List.of(instances)));
    }

    /** Advances the list of a service by one revision and sends the diff to the newest stream. */
    void change(String service, List<Instance> upserted, List<Instance> removed) {
        Map<InstanceKey, Instance> after = new TreeMap<>();
        listed(service).instances().forEach(instance -> after.put(InstanceKey.of(instance), instance));
        removed.forEach(instance -> after.remove(InstanceKey.of(instance)));
        upserted.forEach(instance -> after.put(InstanceKey.of(instance), instance));
        long from = listed(service).revision();
        lists.put(service, new Listed(from + 1, List.copyOf(after.values())));
        Diff.Builder diff = Diff.newBuilder()
                .setService(ProtoMapper.ref(ServiceName.of("public", ServiceName.DEFAULT_GROUP, service)))
                .setEpoch(welcome.getEpoch())
                .setFromRevision(from)
                .setToRevision(from + 1)
                .setDigest(digest(listed(service).instances()));
        upserted.forEach(instance -> diff.addUpserted(ProtoMapper.message(instance)));
        removed.forEach(instance -> diff.addRemoved(ProtoMapper.message(InstanceKey.of(instance))));
        stream().send(ServerMessage.newBuilder().setDiff(diff));
    }

    Snapshot snapshotOf(String service, View view) {
        Snapshot.Builder snapshot = Snapshot.newBuilder()
                .setService(ProtoMapper.ref(ServiceName.of("public", ServiceName.DEFAULT_GROUP, service)))
                .setView(ProtoMapper.message(view))
                .setEpoch(welcome.getEpoch())
                .setRevision(listed(service).revision())
                .setDigest(digest(listed(service).instances()));
        listed(service).instances().forEach(instance -> snapshot.addInstances(ProtoMapper.message(instance)));
        return snapshot.build();
    }

    /** The list of a service in messages of this many instances. */
    List<Snapshot> parts(String service, int instancesPerMessage) {
        return parts(snapshotOf(service, View.ALL), instancesPerMessage);
    }

    private static List<Snapshot> parts(Snapshot whole, int instancesPerMessage) {
        List<Snapshot> parts = new ArrayList<>();
        int from = 0;
        do {
            int to = (int) Math.min((long) from + instancesPerMessage, whole.getInstancesCount());
            parts.add(whole.toBuilder()
                    .clearInstances()
                    .addAllInstances(whole.getInstancesList().subList(from, to))
                    .setMore(to < whole.getInstancesCount())
                    .build());
            from = to;
        } while (from < whole.getInstancesCount());
        return parts;
    }

    @Override
    public StreamObserver<ClientMessage> connect(StreamObserver<ServerMessage> out) {
        Stream stream = new Stream(out);
        streams.add(stream);
        return stream;
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> out) {
        if (isUnavailable) {
            out.onError(Status.UNAVAILABLE.withDescription("not now").asException());
            return;
        }
        List<String> names = new ArrayList<>(lists.keySet());
        names.removeIf(name -> !name.startsWith(request.getNamePrefix()));
        int from = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
        int to = Math.min(from + request.getPageSize(), names.size());
        ListServicesResponse.Builder page = ListServicesResponse.newBuilder();
        names.subList(from, to)
                .forEach(name -> page.addServices(
                        ServiceSummary.newBuilder().setService(ProtoMapper.ref(ServiceName.of("public", "g", name)))));
        out.onNext(page.setNextPageToken(to < names.size() ? String.valueOf(to) : "")
                .build());
        out.onCompleted();
    }

    @Override
    public void watchServices(WatchServicesRequest request, StreamObserver<WatchServicesResponse> out) {
        ServerCallStreamObserver<WatchServicesResponse> call = (ServerCallStreamObserver<WatchServicesResponse>) out;
        call.setOnCancelHandler(() -> {});
        serviceWatches.add(call);
    }

    private Listed listed(String service) {
        return lists.getOrDefault(service, new Listed(0, List.of()));
    }

    private long digest(List<Instance> instances) {
        return instances.stream().mapToLong(Digest::of).sum() + digestError;
    }
}
