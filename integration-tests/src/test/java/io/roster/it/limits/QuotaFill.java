// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A way to use up the quota of one user, so that responses become as large as possible. */
enum QuotaFill {
    /** Instances of one service. The text is in their zones, so xDS sends it too. */
    LONG_METADATA,
    /** Instances of one service with many short entries, which expand most when they are decoded. */
    MANY_ENTRIES,
    /** Instances of a service with the longest name, which Nacos repeats twice for each. Each has its own cluster. */
    MANY_INSTANCES,
    /** Services with the longest names, all on one host. */
    MANY_SERVICES,
    /** Configurations and versions with the longest attributes. */
    CONFIGURATIONS,
    /** Instances of one application with the longest fields, which expand in XML. */
    EUREKA;

    /** Three bytes in UTF-8, and six in the JSON of the native protocol. */
    private static final String LINE_SEPARATOR = Character.toString(0x2028);

    /** With only line separators, a full quota would exceed the largest response, and no list could be counted. */
    private static final String LONGEST_TEXT = LINE_SEPARATOR.repeat(12_000) + "a".repeat(4_375);

    /** Two characters, and twelve bytes in the JSON of Nacos. */
    private static final String EMOJI = Character.toString(0x1F600);

    /** The service that gets the instances. */
    String service() {
        return this == MANY_INSTANCES ? EMOJI.repeat(256) : "orders";
    }

    /** Writes until the server rejects more. Returns the number of instances or versions. */
    int fill(HttpPort http, GrpcPort grpc) throws Exception {
        return switch (this) {
            case LONG_METADATA ->
                register(grpc, 10, i -> service(), i -> instance(i).putMetadata("zone", i + LONGEST_TEXT));
            case MANY_ENTRIES -> {
                Map<String, String> entries = IntStream.range(0, 1_400)
                        .boxed()
                        .collect(Collectors.toMap(String::valueOf, key -> LINE_SEPARATOR.repeat(8)));
                yield register(grpc, 4, i -> service(), i -> instance(i).putAllMetadata(entries));
            }
            case MANY_INSTANCES ->
                register(grpc, 1_000, i -> service(), i -> instance(i).setCluster("c".repeat(58) + i));
            case MANY_SERVICES ->
                register(grpc, 1, i -> EMOJI.repeat(253) + i, i -> instance(i).setIp("127.0.0.1"));
            case CONFIGURATIONS -> {
                String text = "a" + "%01".repeat(32_766) + "a";
                yield post(
                        http,
                        "/nacos/v1/cs/configs",
                        HttpPort.FORM,
                        i -> "group=DEFAULT_GROUP&dataId=orders" + (i < 50 ? "" : i) + "&content=" + i + "&schema="
                                + text + "&encryptedDataKey=" + text);
            }
            case EUREKA ->
                post(
                        http,
                        "/eureka/apps/orders",
                        HttpPort.JSON,
                        i -> eurekaInstance(service(), address(i), "&".repeat(16_100)));
        };
    }

    /** A registration whose ID is its address. */
    static String eurekaInstance(String app, String ip, String hostName) {
        return """
                {"instance": {"app": "%1$s", "vipAddress": "%1$s", "secureVipAddress": "%1$s", "instanceId": "%2$s",
                  "ipAddr": "%2$s", "hostName": "%3$s", "port": {"$": 1, "@enabled": "true"}, "status": "UP",
                  "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600},
                  "homePageUrl": "/", "statusPageUrl": "/", "healthCheckUrl": "/", "secureHealthCheckUrl": "/"}}
                """.formatted(app, ip, hostName);
    }

    private static Instance.Builder instance(int number) {
        return Instance.newBuilder().setIp(address(number)).setPort(1);
    }

    private static String address(int number) {
        return "127." + (1 + (number >> 16)) + '.' + (number >> 8 & 255) + '.' + (number & 255);
    }

    private static int post(HttpPort http, String path, String type, IntFunction<String> body) throws IOException {
        for (int count = 0; ; count++) {
            Response response = http.send(SmallServer.WRITER, "POST " + path, type, copyFromUtf8(body.apply(count)));
            if (response.kind() != Response.Kind.ACCEPTED) {
                assertThat(response.text()).contains("of writer");
                return count;
            }
        }
    }

    /** A user's quota is larger than that of a client, so this opens streams until a new one can register nothing. */
    private static int register(
            GrpcPort grpc, int batch, IntFunction<String> service, IntFunction<Instance.Builder> instance)
            throws Exception {
        int count = 0;
        while (true) {
            BlockingQueue<ByteString> received = new LinkedBlockingQueue<>();
            GrpcPort.Started stream =
                    grpc.start(SmallServer.WRITER, "roster.v1.Registry/Connect", Duration.ofHours(1), List.of());
            stream.onNext = received::add;
            stream.call.sendMessage(hello());
            int before = count;
            Reply reply;
            do {
                ClientMessage.Builder message = ClientMessage.newBuilder().setRequestId(1 + count);
                Register.Builder register = message.getRegisterBuilder();
                register.getServiceBuilder().setName(service.apply(count));
                IntStream.range(count, count + batch).mapToObj(instance).forEach(register::addInstances);
                stream.call.sendMessage(message.build().toByteString());
                reply = reply(received, message.getRequestId());
                count += reply.getCode() == Reply.Code.CODE_OK ? batch : 0;
            } while (reply.getCode() == Reply.Code.CODE_OK);
            assertThat(reply.getCode()).as(reply.getMessage()).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
            if (count == before) {
                assertThat(reply.getMessage()).containsAnyOf("of writer", "max-registry-bytes");
                return count;
            }
        }
    }

    static ByteString hello() {
        ClientMessage.Builder message = ClientMessage.newBuilder();
        message.getHelloBuilder()
                .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                .setAcceptsParts(true);
        return message.build().toByteString();
    }

    private static Reply reply(BlockingQueue<ByteString> received, long id) throws Exception {
        while (true) {
            ByteString next = received.poll(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
            Reply reply = ServerMessage.parseFrom(Objects.requireNonNull(next, "no reply"))
                    .getReply();
            if (reply.getRequestId() == id) {
                return reply;
            }
        }
    }
}
