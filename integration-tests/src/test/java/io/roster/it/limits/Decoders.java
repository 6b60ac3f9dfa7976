// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.roster.it.limits.SmallServer.OPERATOR;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.PublishConfigRequest;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

/** One client for each decoder of requests. All act as the operator. Thread: any. */
final class Decoders implements AutoCloseable {

    enum Decoder {
        PROTOBUF,
        GZIP,
        PROTOBUF_OVER_HTTP,
        JSON,
        NACOS_JSON,
        FORM,
        MULTIPART
    }

    static final String PART = "--b\r\nContent-Disposition: form-data; name=";
    static final String LAST_PART = "\r\n--b--\r\n";

    private final HttpPort http;
    private final GrpcPort grpc;
    private final GrpcPort gzip;
    private final Supplier<NacosRequests> nacos;

    Decoders(HttpPort http) {
        this.http = http;
        this.grpc = new GrpcPort(http.port() + 1_000);
        this.gzip = new GrpcPort(http.port() + 1_000).withGzip();
        this.nacos = Suppliers.memoize(() -> new NacosRequests(grpc));
    }

    /**
     * Sends a request about configurations.
     *
     * @param call a method of roster.v1.Config or a type of Nacos requests; forms always publish
     */
    Response send(Decoder decoder, String call, ByteString body) throws IOException {
        String route = "POST /roster.v1.Config/" + call;
        String ofForms = "POST /nacos/v1/cs/configs?group=DEFAULT_GROUP";
        return switch (decoder) {
            case PROTOBUF -> send(grpc, call, body);
            case GZIP -> send(gzip, call, body);
            case PROTOBUF_OVER_HTTP -> http.send(OPERATOR, route, "application/proto", body);
            case JSON -> http.send(OPERATOR, route, HttpPort.JSON, body);
            case NACOS_JSON -> nacos.get().send(OPERATOR, call, body);
            case FORM -> http.send(OPERATOR, ofForms, HttpPort.FORM, body);
            case MULTIPART -> http.send(OPERATOR, ofForms, "multipart/form-data; boundary=b", body);
        };
    }

    private static Response send(GrpcPort port, String call, ByteString body) {
        var service = PublishConfigRequest.getDescriptor().getFile().findServiceByName("Config");
        return port.send(OPERATOR, Objects.requireNonNull(service.findMethodByName(call)), body);
    }

    /** Publishes a content, which must be escaped as the decoder needs it. */
    Response publish(Decoder decoder, String dataId, ByteString content) throws IOException {
        ByteString body = switch (decoder) {
            case PROTOBUF, GZIP, PROTOBUF_OVER_HTTP ->
                key(dataId).concat(MessageSlots.field(PublishConfigRequest.CONTENT_FIELD_NUMBER, content));
            case JSON -> Filler.between("{\"key\":{\"dataId\":\"" + dataId + "\"},\"content\":\"", content, "\"}");
            case NACOS_JSON -> Filler.between(nacosKey(dataId) + ",\"content\":\"", content, "\"}");
            case FORM -> Filler.between("dataId=" + dataId + "&content=", content, "");
            case MULTIPART ->
                Filler.between(
                        PART + "\"dataId\"\r\n\r\n" + dataId + "\r\n" + PART + "\"content\"\r\n\r\n",
                        content,
                        LAST_PART);
        };
        return send(decoder, decoder == Decoder.NACOS_JSON ? "ConfigPublishRequest" : "Publish", body);
    }

    /** Requests a content over the protocol of a decoder. An HTTP client leaves after the status. */
    Response read(Decoder decoder, String dataId) throws IOException {
        return switch (decoder) {
            case PROTOBUF, GZIP, PROTOBUF_OVER_HTTP -> send(decoder, "Get", key(dataId));
            case JSON -> send(decoder, "Get", copyFromUtf8("{\"key\":{\"dataId\":\"" + dataId + "\"}}"));
            case NACOS_JSON -> send(decoder, "ConfigQueryRequest", copyFromUtf8(nacosKey(dataId) + '}'));
            case FORM, MULTIPART ->
                http.send(
                        OPERATOR,
                        "GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + dataId,
                        HttpPort.FORM,
                        ByteString.EMPTY);
        };
    }

    /** The key is the first field of both requests. */
    private static ByteString key(String dataId) {
        return MessageSlots.field(
                PublishConfigRequest.KEY_FIELD_NUMBER,
                ConfigKey.newBuilder().setDataId(dataId).build().toByteString());
    }

    private static String nacosKey(String dataId) {
        return "{\"group\":\"DEFAULT_GROUP\",\"dataId\":\"" + dataId + '"';
    }

    @Override
    public void close() {
        grpc.close();
        gzip.close();
    }
}
