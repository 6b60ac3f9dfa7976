// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An account with a namespace of the same name. Closing it ends its connections and removes what it has stored. */
final class Team implements AutoCloseable {

    private final SmallServer server;
    private final String name;
    private final ApiToken token;
    private final Deque<Undo> undos = new ArrayDeque<>();

    /** The server has rejected a request. */
    static final class RejectedException extends IOException {

        private static final long serialVersionUID = 1;

        RejectedException(String error) {
            super(error);
        }
    }

    @FunctionalInterface
    interface Undo {
        void run() throws IOException;
    }

    Team(SmallServer server, String name, ApiToken token) {
        this.server = server;
        this.name = name;
        this.token = token;
    }

    SmallServer server() {
        return server;
    }

    String name() {
        return name;
    }

    ApiToken token() {
        return token;
    }

    void onClose(Undo undo) {
        undos.push(undo);
    }

    ServiceRef service(String service) {
        return ServiceRef.newBuilder().setNamespace(name).setName(service).build();
    }

    /** Calls a method of {@code roster.v1}. In the JSON, single quotes are quotes, and $ is the namespace. */
    void call(String method, String json) throws IOException {
        send("POST /roster.v1." + method, HttpPort.JSON, json.replace('\'', '"').replace("$", name));
    }

    /** Sends a request of the Nacos API, such as {@code POST /v1/ns/instance?port=1}. */
    void nacos(String request) throws IOException {
        send(request.replace(" /", " /nacos/") + "&namespaceId=" + name, HttpPort.FORM, "");
    }

    private void send(String route, String type, String body) throws IOException {
        Response response = server.http().send(token, route, type, copyFromUtf8(body));
        if (response.kind() != Response.Kind.ACCEPTED) {
            throw new RejectedException(response.text());
        }
    }

    /** Sends the head of a request with further header lines, and all or a part of its body. It reads nothing. */
    Socket begin(String route, String headers, int length, String sent) throws IOException {
        Socket socket = new Socket();
        onClose(socket::close);
        socket.setReceiveBufferSize(4_096);
        socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), server.http().port()));
        String head = route + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token.secret() + "\r\n"
                + headers + "Content-Length: " + length + "\r\n\r\n";
        socket.getOutputStream().write((head + sent).getBytes(UTF_8));
        return socket;
    }

    GrpcPort connect() {
        GrpcPort port = server.connect();
        onClose(port::close);
        return port;
    }

    GrpcPort.Started start(GrpcPort port, String method, ByteString request) {
        return port.start(token, method, Duration.ofHours(1), List.of(request));
    }

    /** Makes a call that has one request, and returns the first response. */
    ByteString first(GrpcPort port, String method, Message request) throws Exception {
        GrpcPort.Started call = start(port, method, request.toByteString());
        call.call.halfClose();
        return first(call);
    }

    static ByteString first(GrpcPort.Started call) throws Exception {
        try {
            return call.first.get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException ended) {
            throw new RejectedException(String.valueOf(ended.getCause()));
        }
    }

    /** Opens a client of the native protocol. */
    Client client(GrpcPort port) throws Exception {
        return new Client(start(port, "roster.v1.Registry/Connect", QuotaFill.hello()));
    }

    /** A stream whose registrations end with the team, without a grace period. */
    final class Client {

        private final GrpcPort.Started stream;

        /** An empty message stands for the end of the stream. */
        private final BlockingQueue<ByteString> received = new LinkedBlockingQueue<>();

        private long requests;

        private Client(GrpcPort.Started stream) throws Exception {
            this.stream = stream;
            ByteString unusedWelcome = first(stream);
            stream.onNext = received::add;
            var unusedEnd = stream.end.thenRun(() -> received.add(ByteString.EMPTY));
            onClose(() -> {
                stream.call.halfClose();
                var unusedStatus = stream.end.join();
            });
        }

        void register(String service, List<Instance> instances) throws Exception {
            ClientMessage.Builder message = ClientMessage.newBuilder();
            message.getRegisterBuilder().setService(service(service)).addAllInstances(instances);
            request(List.of(message));
        }

        void subscribe(List<String> services) throws Exception {
            request(services.stream()
                    .map(service -> {
                        ClientMessage.Builder message = ClientMessage.newBuilder();
                        message.getSubscribeBuilder().setService(service(service));
                        return message;
                    })
                    .toList());
        }

        void subscribe(String service, String cluster) throws Exception {
            ClientMessage.Builder message = ClientMessage.newBuilder();
            message.getSubscribeBuilder()
                    .setService(service(service))
                    .getViewBuilder()
                    .addClusters(cluster);
            request(List.of(message));
        }

        private void request(List<ClientMessage.Builder> messages) throws Exception {
            messages.forEach(each -> stream.call.sendMessage(
                    each.setRequestId(++requests).build().toByteString()));
            for (int left = messages.size(); left > 0; ) {
                ByteString next = received.poll(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
                if (Objects.requireNonNull(next, "no reply").isEmpty()) {
                    throw new RejectedException(stream.end.join().toString());
                }
                ServerMessage message = ServerMessage.parseFrom(next);
                Reply reply = message.getReply();
                if (message.hasReply() && reply.getCode() != Reply.Code.CODE_OK) {
                    throw new RejectedException(reply.getCode() + " " + reply.getMessage());
                }
                // The reply to the handshake has the id 0, and may still have been on its way.
                left -= reply.getRequestId() > 0 ? 1 : 0;
            }
        }
    }

    @Override
    public void close() throws IOException {
        while (!undos.isEmpty()) {
            undos.pop().run();
        }
    }
}
