// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.Payload;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A request for each reading route, gRPC method and type of Nacos requests. Each asks for as much as it can. */
final class Reads {

    private static final JsonMapper JSON = new JsonMapper();

    /** All other types count as reads. */
    private static final Set<String> NACOS_WRITES = Set.of(
            "InstanceRequest",
            "BatchInstanceRequest",
            "PersistentInstanceRequest",
            "ConfigPublishRequest",
            "ConfigRemoveRequest");

    /** Nacos uses GET for these commands. */
    private static final Predicate<String> MOVES_CLIENTS =
            Pattern.compile("/loader/(reload|smartReload)").asPredicate();

    /** Parameters that select another response of a route. */
    private static final Map<String, List<String>> VARIANTS = Map.of(
            "GET /nacos/v1/cs/configs",
                    List.of(
                            "search=blur&dataId=*",
                            "show=all",
                            "beta=true",
                            "export=true&dataId=",
                            "exportV2=true&dataId="),
            "GET /nacos/v2/cs/config/searchDetail", List.of("dataId=*"),
            "GET /nacos/v3/admin/cs/config/list", List.of("dataId=*"),
            "GET /nacos/v3/admin/cs/config/export", List.of("dataId="),
            "GET /nacos/v1/ns/catalog/services", List.of("withInstances=true&pageSize=1&serviceNameParam={app}"),
            "GET /nacos/v3/admin/ns/service/list", List.of("withInstances=true&pageSize=1&serviceNameParam={app}"));

    /** Measures the body of a response, or one message of a stream. */
    @FunctionalInterface
    interface Measure {
        Measure BYTES = body -> body.transferTo(OutputStream.nullOutputStream());

        long of(InputStream body) throws IOException;
    }

    /** The error is empty after a success. */
    record Result(String error, long measured) {}

    @FunctionalInterface
    interface Read {
        Result send(Measure measure) throws Exception;
    }

    private final Map<String, Read> byName = new TreeMap<>();
    private final HttpPort http;
    private final GrpcPort grpc;
    private final String service;

    /** By the name of a parameter or field. The data that they name exists. */
    private final Map<String, String> values = new TreeMap<>(Map.of(
            "namespaceId",
            "public",
            "group",
            "DEFAULT_GROUP",
            "groupName",
            "DEFAULT_GROUP",
            "dataId",
            "orders",
            "grayName",
            "beta",
            "ip",
            "127.0.0.1",
            "port",
            "1",
            "pageNo",
            "1",
            "pageSize",
            "100000"));

    Reads(HttpPort http, GrpcPort grpc, String service) {
        this.http = http;
        this.grpc = grpc;
        this.service = service;
        values.put("serviceName", service);
    }

    Map<String, Read> all(ServedApis apis, int dnsPort) throws IOException {
        values.put("clientId", largestClient());
        for (MethodDescriptor method : apis.methods()) {
            addMethod(method);
        }
        apis.permissions().forEach((route, permission) -> {
            boolean isRead = route.startsWith("GET ") || permission.name().startsWith("READ");
            if (isRead && !MOVES_CLIENTS.test(route) && !route.contains(" /roster.v1.")) {
                addRoute(route);
            }
        });
        apis.nacosTypes().stream().filter(type -> !NACOS_WRITES.contains(type)).forEach(this::addNacos);
        // The longest name of a service is no name in DNS.
        String label = service.equals("orders") ? service : "small";
        Map.of("A", 1, "TXT", 16, "SRV", 33)
                .forEach((name, type) -> byName.put("DNS " + name, unused -> lookUp(dnsPort, label, type)));
        return byName;
    }

    /** A request such as {@code GET /metrics}. */
    Read http(String request, Map<String, String> headers) {
        return measure -> {
            HttpURLConnection connection = open(request);
            headers.forEach(connection::setRequestProperty);
            try {
                int status = connection.getResponseCode();
                if (status >= 400) {
                    InputStream error =
                            Objects.requireNonNullElse(connection.getErrorStream(), InputStream.nullInputStream());
                    return new Result(status + " " + new String(error.readAllBytes(), UTF_8), 0);
                }
                boolean isEndless = "text/event-stream".equals(connection.getContentType());
                return new Result("", isEndless ? 0 : measure.of(connection.getInputStream()));
            } finally {
                connection.disconnect();
            }
        };
    }

    private HttpURLConnection open(String request) throws IOException {
        String[] parts = request.split(" ", 2);
        var connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + http.port() + parts[1]).toURL().openConnection();
        connection.setRequestMethod(parts[0]);
        connection.setInstanceFollowRedirects(false);
        connection.setReadTimeout((int) Timeouts.EVENT.toMillis());
        connection.setRequestProperty("Authorization", "Bearer " + SmallServer.OPERATOR.secret());
        return connection;
    }

    private String largestClient() throws IOException {
        try (InputStream body = open("GET /roster.v1.Operator/ListClients").getInputStream()) {
            return Collections.max(
                            JSON.readTree(body).findParents("clientId"),
                            Comparator.comparingInt(
                                    client -> client.path("registrations").asInt()))
                    .path("clientId")
                    .asText();
        }
    }

    private void addRoute(String route) {
        String request = route.replace("/statuses/*", "/statuses/{app}")
                .replace("/prometheus/*", "/prometheus/namespaceId/public/service/{app}")
                .replace("/ui/*", "/ui/index.html")
                .replace("{app}", encode(service))
                .replace("{id}", "127.0.0.1");
        if (route.contains(" /eureka/")) {
            for (String format : List.of("xml", "json")) {
                for (String encoding : List.of("gzip", "identity")) {
                    byName.put(
                            route + ' ' + format + ' ' + encoding,
                            http(request, Map.of("Accept", "application/" + format, "Accept-Encoding", encoding)));
                }
            }
            return;
        }
        byName.put(route, http(request + query(required(route)), Map.of()));
        for (String variant : VARIANTS.getOrDefault(route, List.of())) {
            byName.put(route + '?' + variant, http(request + query(variant), Map.of()));
        }
    }

    /** Parameters that would make the responses of other routes smaller. */
    private static String required(String route) {
        return switch (route.substring(route.lastIndexOf('/') + 1)) {
            case "instances" -> "clusterName=DEFAULT";
            case "statuses" -> "key={app}";
            case "search" -> "username=r&role=r";
            // The server would wait for a report of the Nacos client at the usual address.
            case "cluster", "current", "ip" -> "ip=127.0.0.2";
            case "list" -> "ip=&port=";
            default -> "";
        };
    }

    private String query(String changes) {
        Map<String, String> all = new TreeMap<>(values);
        Splitter.on('&')
                .omitEmptyStrings()
                .withKeyValueSeparator('=')
                .split(changes)
                .forEach((name, value) -> all.put(name, value.replace("{app}", service)));
        return all.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(each -> each.getKey() + '=' + encode(each.getValue()))
                .collect(Collectors.joining("&", "?", ""));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private void addMethod(MethodDescriptor method) throws IOException {
        String name = GrpcPort.name(method);
        boolean isNativeUnary = name.startsWith("roster.v1.") && !method.isServerStreaming();
        boolean isWrite =
                isNativeUnary && method.getOptions().getIdempotencyLevel() != IdempotencyLevel.NO_SIDE_EFFECTS;
        if (isWrite || method.getInputType().equals(Payload.getDescriptor())) {
            return;
        }
        if (method.getInputType().equals(ClientMessage.getDescriptor())) {
            ClientMessage.Builder message = ClientMessage.newBuilder().setRequestId(1);
            message.getQueryBuilder().getServiceBuilder().setName(service);
            byName.put(
                    name + " query",
                    call(method, List.of(QuotaFill.hello(), message.build().toByteString())));
            message.getSubscribeBuilder().getServiceBuilder().setName(service);
            byName.put(
                    name + " subscribe",
                    call(method, List.of(QuotaFill.hello(), message.build().toByteString())));
            return;
        }
        Message request = message(method.getInputType());
        byName.put(name, call(method, List.of(request.toByteString())));
        if (isNativeUnary) {
            String target = "GET /" + name + "?base64=true&message=";
            Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
            byName.put(
                    name + " json",
                    http(
                            target
                                    + base64.encodeToString(
                                            MessageSlots.json(request).getBytes(UTF_8)),
                            Map.of()));
            if (method.getOutputType().equals(Snapshot.getDescriptor())) {
                // Other responses in protobuf have the same encoder as over gRPC.
                byName.put(
                        name + " proto",
                        http(target + base64.encodeToString(request.toByteArray()) + "&encoding=proto", Map.of()));
            }
        }
    }

    private Message message(Descriptor type) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            Object value = value(field);
            if (value != null) {
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }

    private @Nullable Object value(FieldDescriptor field) {
        return switch (field.getContainingType().getName() + '.' + field.getJsonName()) {
            case "ServiceRef.name" -> service;
            case "SearchConfigsRequest.text" -> "orders";
            case "GetNamespaceUseRequest.id" -> "public";
            case "WhyRequest.caller" -> "127.0.0.1";

            case "HealthCheckRequest.service", "InstanceSelector.instance" -> null;
            // The timeline of all services is the larger one.
            case "GetTimelineRequest.service" -> null;
            default ->
                switch (field.getJsonName()) {
                    case "service", "key", "instance", "selector", "selectors", "writes" ->
                        message(field.getMessageType());
                    case "resourceNames", "resourceNamesSubscribe" -> service;
                    case "typeUrl" -> "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
                    case "listServices" -> "*";
                    case "pageSize" -> 1_000;
                    case "port" -> 1;
                    case "timeoutMs" -> 1L;
                    case "atMs" -> System.currentTimeMillis();
                    case "withStates", "prefix", "problemReport", "includeEnded" -> true;
                    default -> values.get(field.getJsonName());
                };
        };
    }

    /** Reads the first message. Streams of the registry are read to the end of a list, and a backup to its end. */
    private Read call(MethodDescriptor method, List<ByteString> requests) {
        boolean isFinite = !method.isServerStreaming() || method.getName().equals("Download");
        return measure -> {
            BlockingQueue<Optional<ByteString>> received = new LinkedBlockingQueue<>();
            GrpcPort.Started started =
                    grpc.startWithoutReading(SmallServer.OPERATOR, GrpcPort.name(method), Timeouts.EVENT, requests);
            started.onNext = message -> received.add(Optional.of(message));
            var unused = started.end.thenRun(() -> received.add(Optional.empty()));
            started.call.request(Integer.MAX_VALUE);
            if (!method.isClientStreaming()) {
                started.call.halfClose();
            }
            try {
                long measured = 0;
                for (Optional<ByteString> next = received.take(); next.isPresent(); next = received.take()) {
                    measured += measure.of(next.get().newInput());
                    String error = isFinite ? null : outcome(method, next.get());
                    if (error != null) {
                        return new Result(error, measured);
                    }
                }
                return new Result(
                        isFinite && started.end.join().isOk()
                                ? ""
                                : started.end.join().toString(),
                        measured);
            } finally {
                started.call.cancel("the response is read", null);
            }
        };
    }

    /** The error in a message of a stream; empty if it completes the response, and null if more must follow. */
    private static @Nullable String outcome(MethodDescriptor method, ByteString bytes) throws IOException {
        if (!method.getOutputType().equals(ServerMessage.getDescriptor())) {
            return "";
        }
        ServerMessage message = ServerMessage.parseFrom(bytes);
        if (message.hasReply() && message.getReply().getCode() != Reply.Code.CODE_OK) {
            return message.getReply().toString();
        }
        Snapshot list = message.hasReply() ? message.getReply().getSnapshot() : message.getSnapshot();
        return list.hasService() && !list.getMore() ? "" : null;
    }

    private void addNacos(String type) {
        ObjectNode body = JSON.createObjectNode();
        values.forEach(body::put);
        body.put("subscribe", true)
                .put("listen", true)
                .put("watchType", "WATCH")
                .put("groupKeyPattern", "public>>*>>*");
        body.putArray("configListenContexts")
                .addObject()
                .put("group", "DEFAULT_GROUP")
                .put("dataId", "orders");
        byName.put(type, measure -> {
            GrpcPort.Started started = grpc.start(
                    SmallServer.OPERATOR,
                    "Request/request",
                    Timeouts.EVENT,
                    List.of(NacosPayload.of(type, body).toByteString()));
            started.call.halfClose();
            if (!started.end.join().isOk()) {
                return new Result(started.end.join().toString(), 0);
            }
            ByteString json = Payload.parseFrom(started.first.join()).getBody().getValue();
            return json.startsWith(copyFromUtf8("{\"resultCode\":200,"))
                    ? new Result("", measure.of(json.newInput()))
                    : new Result(json.toStringUtf8(), 0);
        });
    }

    /** A query over TCP (RFC 1035, 4.1 and 4.2.2). */
    private static Result lookUp(int port, String label, int type) throws IOException {
        byte[] name = ((char) label.length() + label + "\3svc\6roster\0").getBytes(UTF_8);
        ByteBuffer query = ByteBuffer.allocate(18 + name.length)
                .putShort((short) (16 + name.length))
                .put(new byte[] {0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0})
                .put(name)
                .putShort((short) type)
                .putShort((short) 1);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
            socket.getOutputStream().write(query.array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = in.readNBytes(in.readUnsignedShort());
            return new Result(ByteBuffer.wrap(response).getShort(6) == 0 ? "no records" : "", response.length);
        }
    }
}
