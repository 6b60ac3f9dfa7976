// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.config.ConfigRules;
import io.roster.server.security.authentication.ApiToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No request within the message limit stops a server with 256 MB, or keeps it busy. New calls and fields are found by themselves. */
@Tag("limits")
class LargeRequestsIT {

    private static final int CONTENT_BYTES = ConfigRules.MAX_CONTENT_BYTES - 1_024;

    private static ServedApis apis;
    private static SmallServer server;

    private LargeRequests requests;
    private HttpPort http;
    private GrpcPort grpc;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Path users = SmallServer.users(folder);
        apis = ServedApis.find(users, folder.resolve("data"));
        server = new SmallServer(users);
        server.http().createData();
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @BeforeEach
    void connect() {
        requests = new LargeRequests(server);
        http = server.http();
        grpc = server.connect();
    }

    @AfterEach
    void allResponsesWereCheapAndTheServerStillWorks() throws IOException {
        grpc.close();
        assertThat(String.join("\n", requests.problems())).isEmpty();
        assertThat(server.errors()).isEmpty();
        http.createData();
    }

    @Test
    void eachFieldOfEachGrpcCall() throws IOException {
        for (Descriptors.MethodDescriptor method : apis.methods()) {
            ByteString valid = ValidValues.message(method.getInputType()).toByteString();
            List<Slot> slots = MessageSlots.binary(method.getInputType(), Slot.ROOT);
            // Only streams have parsers of their own.
            if (method.isClientStreaming()) {
                slots.add(MessageSlots.unknownFields(valid));
            }
            Call call = new Call(GrpcPort.name(method), valid, slots, (token, request) -> send(token, method, request));
            http.createData();
            if (method.isClientStreaming()) {
                // Each message of a stream needs its own permission.
                requests.fill(call, SmallServer.OPERATOR);
            } else {
                requests.fill(call);
            }
        }
        assertThat(requests.filled())
                .contains(
                        "roster.v1.Config/Publish rule addresses",
                        "roster.v1.Registry/Connect register instances metadata",
                        "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources resource_names");
    }

    @Test
    void eachFieldOfEachCallInJson() throws IOException {
        for (Descriptors.MethodDescriptor method : apis.methods()) {
            String route = "POST /" + GrpcPort.name(method);
            if (apis.routes().containsKey(route)) {
                Call.Sender sender = (token, request) -> http.send(token, route, HttpPort.JSON, request);
                List<Slot> slots = MessageSlots.json(method.getInputType(), Slot.ROOT);
                // A lenient parser takes a quote within a word as a letter.
                slots.add(Slot.ROOT.filled(
                        List.of(Filler.repeating("[a\",", "{},", "1]"), Filler.repeating("", "[", ""))));
                boolean takesLarge = !sender.send(SmallServer.OPERATOR, Filler.COMMAS.of(100_000))
                        .text()
                        .matches(".*(bytes of a message|body is too large).*");
                http.createData();
                requests.fill(new Call(
                        route,
                        copyFromUtf8(MessageSlots.json(ValidValues.message(method.getInputType()))),
                        slots,
                        takesLarge,
                        sender));
            }
        }
        assertThat(requests.filled()).contains("POST /roster.v1.Config/StartRollout publish tags");
    }

    @Test
    void eachFieldOfEachNacosRequest() throws IOException {
        NacosRequests nacos = new NacosRequests(grpc);
        for (String type : NacosRequests.types()) {
            http.createData();
            requests.fill(nacos.call(type));
        }
        assertThat(requests.filled())
                .contains("ConfigPublishRequest additionMap betaIps", "BatchInstanceRequest instances [0] metadata");
    }

    @Test
    void eachParameterAndTheBodyOfEachRoute() throws IOException {
        List<Filler> fillers = List.of(Filler.SEPARATORS, Filler.COMMAS, Filler.JSON_ARRAY, Filler.JSON_OBJECT);
        String valid = ValidValues.formWithout("");
        for (var entry : apis.routes().entrySet()) {
            String route = entry.getKey();
            List<Slot> slots = entry.getValue().stream()
                    .map(name -> Slot.ROOT
                            .child(
                                    name,
                                    value ->
                                            Filler.between(ValidValues.formWithout(name) + '&' + name + '=', value, ""))
                            .filled(fillers))
                    .toList();
            if (!slots.isEmpty()) {
                http.createData();
            }
            requests.fill(new Call(
                    route, copyFromUtf8(valid), slots, (token, form) -> http.send(token, route, HttpPort.FORM, form)));
            if (route.contains(" /roster.")) {
                // The bodies of these routes have descriptors.
                continue;
            }
            requests.fill(
                    new Call(
                            route,
                            ByteString.EMPTY,
                            List.of(Slot.ROOT.child(route, body -> body).sampled(List.of(Filler.JSON_ARRAY))),
                            (token, body) -> http.send(token, route + '?' + valid, HttpPort.JSON, body)),
                    SmallServer.OPERATOR);
        }
        assertThat(requests.filled())
                .contains(
                        "POST /nacos/v1/cs/configs config_tags",
                        "POST /nacos/v1/cs/configs/listener Listening-Configs");
    }

    /** The limit of bodies is higher than that of messages, and one letter outside of Latin-1 doubles the size of a string. */
    @Test
    void bodiesUpToTheirOwnLimit() throws IOException {
        for (int bytes : List.of(LargeRequests.FULL_BYTES, 23 << 20)) {
            for (String start : List.of("限", "content=限", "config_tags=限", "content=\uFFFD", "encoding=")) {
                expect(
                        Response.Kind.REJECTED,
                        "POST /nacos/v1/cs/configs?dataId=a&group=b",
                        HttpPort.FORM,
                        Filler.COMMAS.between(start, ""),
                        bytes);
            }
            for (String start : List.of("{\"限", "{\"content\":\"限", "{\"force\":\"限", "{\"key\":\"限")) {
                expect(
                        Response.Kind.REJECTED,
                        "POST /roster.v1.Config/Publish",
                        HttpPort.JSON,
                        Filler.COMMAS.between(start, start.contains(":") ? "\"}" : "\":1}"),
                        bytes);
            }
            for (Filler part : List.of(
                    Filler.repeating("", "; a=1", "\r\n\r\n1"),
                    Filler.repeating("", "\r\na: 1", "\r\n\r\n1"),
                    Filler.repeating("\r\n\r\n", "1\r\n", ""))) {
                expect(
                        Response.Kind.REJECTED,
                        "POST /nacos/v3/admin/cs/config/import",
                        "multipart/form-data; boundary=b",
                        part.between(
                                "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"",
                                "\r\n--b--\r\n"),
                        bytes);
            }
        }
    }

    @Test
    void manySmallMapsAndLongKeysInNacosRequests() throws IOException {
        NacosRequests nacos = new NacosRequests(grpc);
        Call.Sender batch = (token, body) -> nacos.send(token, "BatchInstanceRequest", body);
        String instance = "{\"metadata\":" + Filler.JSON_OBJECT.of(2_000).toStringUtf8() + "},";
        requests.fill(new Call(
                "batch",
                copyFromUtf8("{}"),
                List.of(Slot.ROOT.filled(List.of(Filler.repeating("{\"instances\":[", instance, "{}]}")))),
                batch));
        // Together these keys would fill the heap if the parsers remembered them.
        for (int round = 0; round < 8; round++) {
            String key = "限" + round + "k".repeat(8_000);
            ByteString keys = Filler.numbered("{", i -> "\"" + i + key + "\":1,", "\"a\":1}")
                    .of(5 << 20);
            requests.send("keys", batch, SmallServer.READER, keys);
            requests.send(
                    "keys", (token, body) -> nacos.send(token, "ConfigQueryRequest", body), SmallServer.READER, keys);
        }
    }

    @Test
    void theLargestContentOfEachType() throws IOException {
        for (String type : List.of("json", "yaml", "toml", "xml", "properties")) {
            for (Filler content : List.of(
                    type.equals("json") ? Filler.JSON_OBJECT : Filler.repeating("", "a", ""),
                    Filler.repeating("", "[", ""))) {
                PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder()
                        .setType(type)
                        .setCheckOnly(true)
                        .setContentBytes(content.of(CONTENT_BYTES));
                request.getKeyBuilder().setDataId("checked");
                post(type + ' ' + content.name(), "Publish", request.build());
            }
        }
    }

    @Test
    void theLargestAttributesInAnImport() throws IOException {
        for (String field : List.of("configTags", "dataId")) {
            ByteArrayOutputStream archive = new ByteArrayOutputStream();
            try (ZipOutputStream zip = new ZipOutputStream(archive)) {
                zip.setLevel(1);
                zip.putNextEntry(new ZipEntry("g/a"));
                zip.write('1');
                zip.putNextEntry(new ZipEntry(".metadata.yml"));
                Filler.COMMAS
                        .between("metadata:\n- group: g\n  dataId: a\n  " + field + ": ", "\n")
                        .of(CONTENT_BYTES)
                        .writeTo(zip);
            }
            post(
                    field,
                    "Import",
                    ImportConfigsRequest.newBuilder()
                            .setArchive(ByteString.copyFrom(archive.toByteArray()))
                            .build());
        }
    }

    @Test
    void aRolloutOverHttpTakesTheLargestContent() throws IOException {
        String key = "\"key\":{\"dataId\":\"large\"}";
        expect(
                Response.Kind.ACCEPTED,
                "POST /roster.v1.Config/Publish",
                HttpPort.JSON,
                Filler.repeating('{' + key + ",\"content\":\"", "a", "\"}"),
                CONTENT_BYTES);
        expect(
                Response.Kind.ACCEPTED,
                "POST /roster.v1.Config/StartRollout",
                HttpPort.JSON,
                Filler.repeating("{\"publish\":{" + key + ",\"content\":\"", "b", "\"}}"),
                CONTENT_BYTES);
    }

    @Test
    void aReaderIsDeniedBeforeItsAttributesAreChecked() throws IOException {
        ApiToken reader = SmallServer.READER;
        assertThat(List.of(
                        http.send(
                                reader,
                                "POST /nacos/v1/cs/configs",
                                HttpPort.FORM,
                                copyFromUtf8("dataId=a&group=b&content=c&config_tags=,,,,,,")),
                        http.send(reader, "POST /roster.v1.Config/Publish", HttpPort.JSON, copyFromUtf8("""
                        {"key": {"dataId": "a"}, "content": "c", "tags": ",,,,,,"}""")),
                        http.send(reader, "POST /roster.v1.Config/ListListeners", HttpPort.JSON, copyFromUtf8("""
                        {"key": {"dataId": "a"}, "rule": {"addresses": ","}}""")),
                        new NacosRequests(grpc).send(reader, "ConfigPublishRequest", copyFromUtf8("""
                        {"dataId": "a", "content": "c", "additionMap": {"config_tags": ",,,,,,"}}"""))))
                .extracting(Response::kind)
                .containsOnly(Response.Kind.DENIED);
    }

    /** A request that is denied by its headers stays in the client's buffers, until its own connection closes. */
    private Response send(ApiToken token, Descriptors.MethodDescriptor method, ByteString request) {
        if (request.size() < LargeRequests.FULL_BYTES / 2) {
            return grpc.send(token, method, request);
        }
        try (GrpcPort own = server.connect()) {
            return own.send(token, method, request);
        }
    }

    private void expect(Response.Kind kind, String route, String type, Filler body, int bytes) throws IOException {
        String name = route + ' ' + body.name();
        Response response = requests.send(
                        name,
                        (token, request) -> http.send(token, route, type, request),
                        SmallServer.OPERATOR,
                        body.of(bytes))
                .response();
        assertThat(response.kind()).as("%s: %.200s", name, response.text()).isEqualTo(kind);
    }

    private void post(String name, String method, Message request) throws IOException {
        requests.send(
                method + ' ' + name,
                (token, body) -> http.send(token, "POST /roster.v1.Config/" + method, "application/proto", body),
                SmallServer.OPERATOR,
                request.toByteString());
    }
}
