// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.nacos.Metadata;
import io.roster.proto.nacos.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC protocol of Nacos 2.x: unary calls, and a stream for pushes. Lists are always full and have no revision. A
 * client can register one instance, or one batch, in each service.
 */
public final class NacosProtocol implements WireProtocol {

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String CONFIGURATION = "\"group\":\"DEFAULT_GROUP\",\"tenant\":\"\",\"dataId\":\"";

    private final Security security;

    /** The JSON of a request about a service, up to its name. */
    private final String beforeService;

    public NacosProtocol(Security security) {
        this(security, "public");
    }

    /** @param namespace that of the services; it must need no escaping in JSON */
    public NacosProtocol(Security security, String namespace) {
        this.security = security;
        this.beforeService = "{\"headers\":{},\"namespace\":\"" + namespace
                + "\",\"groupName\":\"DEFAULT_GROUP\",\"module\":\"naming\",\"serviceName\":\"";
    }

    @Override
    public String name() {
        return "nacos";
    }

    @Override
    public int portOffset() {
        return GRPC_OFFSET;
    }

    @Override
    public int depth() {
        return MAX_SLOTS;
    }

    @Override
    public boolean hasSlots() {
        return false;
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public boolean hasDiffs() {
        return false;
    }

    /** Each client has a connection of its own, because the server identifies clients by their connections. */
    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return new NacosTransport(factory.grpcConnection(security), listener);
    }

    @Override
    public int kindOf(byte[] request) {
        return NacosFrame.kindOf(request);
    }

    /** With this protocol, registrations always live as long as the connection. */
    @Override
    public byte[] hello(Lifetime lifetime) {
        return request(
                "ConnectionSetupRequest",
                "{\"headers\":{},\"clientVersion\":\"Nacos-Java-Client:v2.5.1\",\"labels\":{\"source\":\"sdk\","
                        + "\"module\":\"naming\",\"AppName\":\"roster-bench\"},\"abilityTable\":{},\"module\":\"internal\"}");
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        return request(
                "InstanceRequest",
                beforeService + service + "\",\"type\":\"registerInstance\",\"instance\":" + json(instance, version)
                        + '}');
    }

    @Override
    public List<byte[]> registerAll(String service, List<Address> instances, String version) {
        List<String> each =
                instances.stream().map(instance -> json(instance, version)).toList();
        return List.of(request(
                "BatchInstanceRequest",
                beforeService + service + "\",\"type\":\"batchRegisterInstance\",\"instances\":["
                        + String.join(",", each) + "]}"));
    }

    @Override
    public boolean hasDurableWrites() {
        return true;
    }

    @Override
    public byte[] registerPersistent(String service, Address instance, String version) {
        String persistent = json(instance, version)
                .replace("\"ephemeral\":true", "\"ephemeral\":false")
                .replace("\"metadata\":{", "\"metadata\":{\"" + Listed.CHECK + "\":\"none\",");
        return request(
                "PersistentInstanceRequest",
                beforeService + service + "\",\"type\":\"registerInstance\",\"instance\":" + persistent + '}');
    }

    @Override
    public byte[] publish(String name, String content) {
        return request(
                "ConfigPublishRequest",
                "{\"headers\":{},\"module\":\"config\",\"tenant\":\"\",\"group\":\"DEFAULT_GROUP\",\"dataId\":\"" + name
                        + "\",\"content\":\"" + content + "\",\"additionMap\":{\"type\":\"text\"}}");
    }

    /** Reads a configuration. */
    public static byte[] read(String name) {
        return payload("ConfigQueryRequest", "{\"headers\":{}," + CONFIGURATION + name + "\"}");
    }

    /** Listens to configurations whose contents all have the same digest. */
    public static byte[] listen(List<String> names, String md5) {
        return payload(
                "ConfigBatchListenRequest",
                names.stream()
                        .map(name -> '{' + CONFIGURATION + name + "\",\"md5\":\"" + md5 + "\"}")
                        .collect(Collectors.joining(
                                ",", "{\"headers\":{},\"listen\":true,\"configListenContexts\":[", "]}")));
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return request(
                "InstanceRequest",
                beforeService + service + "\",\"type\":\"deregisterInstance\",\"instance\":" + json(instance, "")
                        + '}');
    }

    private static String json(Address instance, String version) {
        return "{\"ip\":\"" + instance.ip() + "\",\"port\":" + instance.port()
                + ",\"weight\":1.0,\"healthy\":true,\"enabled\":true,\"ephemeral\":true,\"clusterName\":\"DEFAULT\","
                + "\"metadata\":{\"version\":\"" + version + "\"}}";
    }

    @Override
    public byte[] heartbeat(String service, Address instance) {
        return request("HealthCheckRequest", "{\"headers\":{},\"module\":\"internal\"}");
    }

    @Override
    public byte[] subscribe(String service) {
        return request("SubscribeServiceRequest", beforeService + service + "\",\"subscribe\":true,\"clusters\":\"\"}");
    }

    @Override
    public byte[] resume(String service, long epoch, long revision) {
        return subscribe(service);
    }

    @Override
    public byte[] query(String service) {
        return request(
                "ServiceQueryRequest",
                beforeService + service + "\",\"cluster\":\"\",\"healthyOnly\":false,\"udpPort\":0}");
    }

    @Override
    public boolean isSuccess(byte[] reply) {
        return NacosFrame.isSuccess(reply);
    }

    @Override
    public String describe(byte[] reply) {
        JsonNode body = body(reply);
        return "error " + body.path("errorCode").asInt() + ": "
                + body.path("message").asText();
    }

    @Override
    public long revision(byte[] reply) {
        return 0;
    }

    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        JsonNode service = body(message).path("serviceInfo");
        return service.isObject() ? listUpdate(service) : null;
    }

    private static JsonNode body(byte[] message) {
        try {
            return JSON.readTree(
                    Payload.parseFrom(Gzip.unpack(message)).getBody().getValue().toByteArray());
        } catch (InvalidProtocolBufferException failure) {
            throw new IllegalArgumentException("message of " + message.length + " bytes: invalid Payload", failure);
        } catch (IOException failure) {
            throw new IllegalArgumentException("message of " + message.length + " bytes: invalid JSON", failure);
        }
    }

    /** Decodes the service information that both Nacos protocols use. */
    static ListUpdate listUpdate(JsonNode service) {
        List<Listed> hosts = new ArrayList<>();
        for (JsonNode host : service.path("hosts")) {
            Map<String, String> metadata = new HashMap<>();
            host.path("metadata")
                    .properties()
                    .forEach(entry ->
                            metadata.put(entry.getKey(), entry.getValue().asText()));
            hosts.add(new Listed(
                    new Address(host.path("ip").asText(), host.path("port").asInt()),
                    host.path("clusterName").asText(),
                    host.path("weight").asDouble(),
                    host.path("healthy").asBoolean(),
                    metadata));
        }
        String name = service.path("name").asText();
        return new ListUpdate(name.substring(name.lastIndexOf('@') + 1), 0, ListUpdate.FULL, 0, hosts, List.of(), 0);
    }

    private byte[] request(String type, String body) {
        return payload(type, body, security.token());
    }

    /** A message without credentials. */
    public static byte[] payload(String type, String body) {
        return payload(type, body, "");
    }

    /** Credentials follow the type, because the type must be near the start of the message. */
    private static byte[] payload(String type, String body, String token) {
        Metadata.Builder metadata = Metadata.newBuilder().setType(type).setClientIp("127.0.0.1");
        if (!token.isEmpty()) {
            metadata.putHeaders("accessToken", token);
        }
        return Payload.newBuilder()
                .setMetadata(metadata)
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(body)))
                .build()
                .toByteArray();
    }
}
