// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import io.roster.it.limits.Decoders.Decoder;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.PublishConfigRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deep, wide, repetitive and escaped requests for each decoder, alone and several at once. {@link LargeRequestsIT} tries
 * each field instead. The test prints the highest cost of one request for each decoder.
 */
@Tag("limits")
class DecoderCostIT {

    /** Just below the limit of elements, of the other fields in JSON, of a server with 128 MiB, and of a message. */
    private static final List<Integer> SIZES = List.of(290_000, 440_000, 5_000_000, LargeRequests.FULL_BYTES);

    private static final int AT_ONCE = 6;

    /** {@code -Droster.decoders=FORM} selects some. */
    private static final List<Decoder> DECODERS = Stream.of(Decoder.values())
            .filter(decoder -> decoder.name().matches(System.getProperty("roster.decoders", ".*")))
            .toList();

    private static final Filler REPLACEMENTS = Filler.repeating("", "\uFFFD,,,,,,,,,,,,,", "");
    private static final Filler NESTED_OBJECTS = Filler.repeating("", "{\"a\":", "");
    private static final Filler NESTED_ARRAYS = Filler.repeating("{\"files\":", "[", "");

    /** A request for a call; see {@link Decoders#send}. */
    private record Shape(String name, String call, Filler body) {}

    @Test
    void aServerOf256MibRespondsQuickly(@TempDir Path folder) throws Exception {
        check(256, folder);
    }

    @Test
    void aServerOf128MibRespondsQuickly(@TempDir Path folder) throws Exception {
        check(128, folder);
    }

    private static void check(int heapMib, Path folder) throws Exception {
        try (SmallServer server =
                new SmallServer(SmallServer.users(folder), "-Xmx" + heapMib + "m -XX:TieredStopAtLevel=4")) {
            server.http().createData();
            for (Decoder decoder : DECODERS) {
                List<Cost> costs = new ArrayList<>();
                for (Shape shape : shapes(decoder)) {
                    // A rejected message stays in the buffers of its client until the connection closes.
                    try (Decoders clients = new Decoders(server.http())) {
                        for (int size : SIZES) {
                            ByteString body = shape.body().of(size);
                            String name = decoder + ", " + shape.name() + ", " + size + " bytes";
                            costs.add(measure(server, name, () -> clients.send(decoder, shape.call(), body)));
                        }
                    }
                }
                System.out.printf(
                        "%d MiB: most memory: %s; most time: %s%n",
                        heapMib,
                        Collections.max(costs, Comparator.comparingLong(Cost::allocatedMib)),
                        Collections.max(costs, Comparator.comparingLong(Cost::cpuMs)));
            }
            server.http().createData();
            assertThat(server.errors()).isEmpty();
        }
    }

    /** What the whole server has used for a request: garbage, compilers and collectors are included. */
    private record Cost(String request, long allocatedMib, long cpuMs) {}

    private static Cost measure(SmallServer server, String name, Callable<Response> request) throws Exception {
        try {
            long bytes = server.allocatedBytes();
            Duration time = server.cpuTime();
            List<Response> responses = new ArrayList<>(List.of(request.call()));
            Cost cost = new Cost(
                    name,
                    (server.allocatedBytes() - bytes) >> 20,
                    server.cpuTime().minus(time).toMillis());
            responses.addAll(AtOnce.send(Collections.nCopies(AT_ONCE, request)));

            assertThat(cost.cpuMs()).as(name).isLessThan(5_000);
            assertThat(responses)
                    .as("%s; the server has printed %s", name, server.output())
                    .filteredOn(response -> response.kind() == Response.Kind.FAILED)
                    // A Nacos request that finds no memory while it arrives ends with a status of gRPC.
                    .allMatch(response -> response.text().contains("max-partial-message-bytes"));
            return cost;
        } catch (IOException | ExecutionException failure) {
            throw new AssertionError(name + ": no response; the server has printed " + server.output(), failure);
        }
    }

    private static List<Shape> shapes(Decoder decoder) {
        return switch (decoder) {
            case PROTOBUF, GZIP, PROTOBUF_OVER_HTTP -> ofProtobuf();
            case JSON -> ofJson();
            case NACOS_JSON -> ofNacos();
            case FORM -> ofForms();
            case MULTIPART -> ofParts();
        };
    }

    private static List<Shape> ofProtobuf() {
        ByteString group = ByteString.copyFrom(new byte[] {15 << 3 | WireFormat.WIRETYPE_START_GROUP});
        ByteString file = MessageSlots.field(ApplyConfigsRequest.FILES_FIELD_NUMBER, ByteString.EMPTY);
        ByteString check = PublishConfigRequest.newBuilder()
                .setKey(ConfigKey.newBuilder().setDataId("a"))
                .setCheckOnly(true)
                .build()
                .toByteString();
        return List.of(
                new Shape("deep", "Apply", Filler.repeating("groups", group)),
                new Shape("wide", "Apply", Filler.repeating("files", file)),
                new Shape(
                        "unknown",
                        "Apply",
                        Filler.numbered("fields", i -> MessageSlots.field(1_000 + i, ByteString.EMPTY))),
                new Shape("repetitive", "Publish", Filler.repeating("keys", check)),
                new Shape(
                        "not Latin-1",
                        "Publish",
                        new Filler(
                                "content",
                                size -> check.concat(MessageSlots.field(
                                        PublishConfigRequest.CONTENT_FIELD_NUMBER, REPLACEMENTS.of(size))))));
    }

    private static List<Shape> ofJson() {
        String check = "{\"key\":{\"dataId\":\"a\"},\"checkOnly\":true,\"content\":\"";
        return List.of(
                new Shape("deep objects", "Apply", NESTED_OBJECTS),
                new Shape("deep arrays", "Apply", NESTED_ARRAYS),
                new Shape("wide", "Apply", Filler.repeating("{\"files\":[", "{},   ", "{}]}")),
                new Shape("unknown", "Apply", Filler.JSON_OBJECT),
                new Shape(
                        "repetitive",
                        "Publish",
                        Filler.repeating("{", "\"content\":\"" + "a".repeat(500) + "\",", "\"force\":true}")),
                new Shape("escapes", "Publish", Filler.repeating(check + "限", "\\n", "\"}")),
                new Shape("not Latin-1", "Publish", REPLACEMENTS.between(check, "\"}")));
    }

    private static List<Shape> ofNacos() {
        String publish = "ConfigPublishRequest";
        String content = "{\"dataId\":\"a\",\"group\":\"b\",\"content\":\"";
        String instance = "{\"metadata\":" + Filler.JSON_OBJECT.of(500).toStringUtf8() + "},";
        return List.of(
                new Shape("deep objects", publish, NESTED_OBJECTS),
                new Shape("deep arrays", publish, NESTED_ARRAYS),
                new Shape("wide", "BatchInstanceRequest", Filler.repeating("{\"instances\":[", instance, "{}]}")),
                new Shape("unknown", publish, Filler.JSON_OBJECT),
                new Shape("repetitive", publish, Filler.repeating("{", "\"additionMap\":{},", "\"a\":1}")),
                new Shape("escapes", publish, Filler.repeating(content + "限", "\\n", "a\"}")),
                new Shape("not Latin-1", publish, REPLACEMENTS.between(content, "\"}")));
    }

    private static List<Shape> ofForms() {
        return List.of(
                new Shape("wide", "", Filler.numbered("", i -> i + "=1&", "")),
                new Shape("repetitive", "", Filler.repeating("", "a&", "")),
                new Shape("escapes", "", Filler.repeating("dataId=a&content=", "%E9%99%90", "")),
                new Shape("charset", "", Filler.repeating("dataId=a&encoding=GBK&content=%CF%DE", "1,", "")),
                new Shape("not Latin-1", "", REPLACEMENTS.between("dataId=a&content=", "")));
    }

    private static List<Shape> ofParts() {
        String content = Decoders.PART + "\"dataId\"\r\n\r\na\r\n" + Decoders.PART + "\"content\"";
        String end = Decoders.LAST_PART;
        return List.of(
                new Shape(
                        "deep",
                        "",
                        Filler.repeating("", content + "\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n", end)),
                new Shape("wide", "", Filler.numbered("", i -> Decoders.PART + '"' + i + "\"\r\n\r\n1\r\n", end)),
                new Shape("headers", "", Filler.repeating(content, "\r\na: 1", "\r\n\r\n1" + end)),
                new Shape("near boundaries", "", Filler.repeating(content + "\r\n\r\n", "\r\n--", end)),
                new Shape("not Latin-1", "", REPLACEMENTS.between(content + "\r\n\r\n", end)));
    }
}
