// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.Payload;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The requests of the Nacos gRPC protocol. They have no descriptors: each string in the server's code is tried as a field, and
 * the error for a wrong value names its type.
 */
final class NacosRequests {

    private static final String INSTANCE_OR_CONFIG = "{\"ip\":\"127.0.0.1\",\"port\":1,\"dataId\":\"orders\"}";

    /** Requests, their lists and the maps in these. */
    private static final int MAX_DEPTH = 2;

    private final Set<String> fields = StringConstants.in("protocol/nacos/\\w+/\\w+Body", "[a-z]\\w+");
    private final Set<String> additions = StringConstants.in("protocol/nacos/\\w+/Config(Handlers|Names)", "[a-z]\\w+");
    private final GrpcPort grpc;

    NacosRequests(GrpcPort grpc) {
        this.grpc = grpc;
        GrpcPort.Started session = grpc.start(
                SmallServer.OPERATOR,
                "BiRequestStream/requestBiStream",
                Duration.ofHours(1),
                List.of(NacosPayload.setup().toByteString()));
        session.onNext = push -> acknowledge(session, push);
        session.first.join();
        await().atMost(Timeouts.EVENT)
                .until(() -> send(SmallServer.READER, "HealthCheckRequest", copyFromUtf8("{}"))
                                .kind()
                        == Response.Kind.ACCEPTED);
    }

    /** The server ends an idle session that does not answer. */
    static void acknowledge(GrpcPort.Started session, ByteString message) {
        try {
            Payload push = Payload.parseFrom(message);
            String type = push.getMetadata().getType();
            if (type.equals("ClientDetectionRequest") || type.equals("NotifySubscriberRequest")) {
                session.call.sendMessage(
                        NacosPayload.acknowledgement(type.replace("Request", "Response"), NacosPayload.body(push))
                                .toByteString());
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static Set<String> types() {
        return StringConstants.in("protocol/nacos/grpc/\\w+", "\\w+Request");
    }

    Call call(String type) throws IOException {
        var valid = new JsonMapper().createObjectNode();
        ValidValues.BY_NAME.forEach(valid::put);
        valid.put("type", type.startsWith("Batch") ? "batchRegisterInstance" : "registerInstance");
        valid.putObject("instance").put("ip", "127.0.0.1").put("port", 1);
        List<Slot> slots = members(type, Slot.ROOT, valid.toString(), 1);
        slots.add(Slot.ROOT.filled(List.of(Filler.JSON_OBJECT)));
        return new Call(type, copyFromUtf8(valid.toString()), slots, (token, body) -> send(token, type, body));
    }

    private List<Slot> members(String type, Slot object, String valid, int depth) throws IOException {
        List<Slot> slots = new ArrayList<>();
        for (String field : depth > MAX_DEPTH ? Set.<String>of() : fields) {
            slots.addAll(slots(type, object.member(valid, field), depth));
        }
        return slots;
    }

    private List<Slot> slots(String type, Slot slot, int depth) throws IOException {
        String expected = expected(type, slot, "[[]]");
        if (expected.isEmpty()) {
            return List.of();
        }
        List<Slot> slots = new ArrayList<>();
        if (expected(type, slot, "1").contains("an array")) {
            slots.add(slot.filled(Filler.JSON_ARRAYS));
            slots.addAll(slots(type, slot.element(), depth));
        } else if (!expected.contains("an object")) {
            slots.add(
                    expected.contains("a string")
                            ? slot.filled(Filler.JSON_STRINGS)
                            : slot.sampled(Filler.JSON_NUMBERS));
        } else if (expected(type, slot, "{\"any key\":[]}").isEmpty()) {
            slots.addAll(members(type, slot, INSTANCE_OR_CONFIG, depth + 1));
        } else {
            slots.add(slot.filled(List.of(Filler.JSON_OBJECT)));
            for (String key : slot.name().endsWith("metadata") ? StringConstants.METADATA_KEYS : additions) {
                slots.add(slot.member("{}", key).sampled(Filler.JSON_STRINGS.subList(1, 2)));
            }
        }
        return slots;
    }

    /** What the server expects instead of a value; empty if it can read the value, or skips it. */
    private String expected(String type, Slot slot, String value) throws IOException {
        String text = send(SmallServer.READER, type, slot.request().apply(copyFromUtf8(value)))
                .text();
        return text.contains("is not readable") ? text : "";
    }

    Response send(ApiToken token, String type, ByteString body) throws IOException {
        Payload.Builder head = Payload.newBuilder();
        head.getMetadataBuilder().setType(type);
        ByteString payload = head.build()
                .toByteString()
                .concat(MessageSlots.field(
                        Payload.BODY_FIELD_NUMBER, MessageSlots.field(Any.VALUE_FIELD_NUMBER, body)));
        GrpcPort.Started started = grpc.start(token, "Request/request", Timeouts.EVENT, List.of(payload));
        started.call.halfClose();
        if (!started.end.join().isOk()) {
            return new Response(Response.Kind.FAILED, started.end.join().toString());
        }
        JsonNode response = NacosPayload.body(Payload.parseFrom(started.first.join()));
        String text = response.path("message").asText();
        if (text.contains("the server failed") || text.contains("unregistered")) {
            return new Response(Response.Kind.FAILED, text);
        }
        return new Response(
                switch (response.path("errorCode").asInt()) {
                    case 0 -> Response.Kind.ACCEPTED;
                    case 403 -> Response.Kind.DENIED;
                    default -> Response.Kind.REJECTED;
                },
                text);
    }
}
