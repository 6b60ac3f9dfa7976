// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP API of Nacos 1.x over persistent connections. Each instance has its own heartbeats. Instances are
 * registered with long timeouts, so that they stay registered when a workload sends no heartbeats. A subscription is
 * a query. A reply consists of the three digits of the HTTP status and the body.
 */
public final class HttpProtocol implements WireProtocol {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String INSTANCE = "/nacos/v1/ns/instance";

    /** The kind of a request that registers an instance. */
    public static final int REGISTRATION = kindOf("POST", INSTANCE);

    private static final String OK = "200";
    private static final String UNKNOWN = "\"code\":20404";
    private static final String LONG_TIMEOUTS =
            "\"preserved.heart.beat.timeout\":\"600000\",\"preserved.ip.delete.timeout\":\"600000\"";

    private final Security security;
    private final boolean isRecording;

    public HttpProtocol(Security security) {
        this(security, false);
    }

    private HttpProtocol(Security security, boolean isRecording) {
        this.security = security;
        this.isRecording = isRecording;
    }

    @Override
    public String name() {
        return "http";
    }

    @Override
    public int portOffset() {
        return 0;
    }

    /** One: Nacos 1.x clients wait for each response before they send the next request. */
    @Override
    public int depth() {
        return 1;
    }

    @Override
    public boolean hasSlots() {
        return false;
    }

    @Override
    public boolean hasPushes() {
        return false;
    }

    @Override
    public boolean hasDiffs() {
        return false;
    }

    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return HttpTransport.connect(factory, security, isRecording, listener);
    }

    @Override
    public int kindOf(byte[] request) {
        String[] words = new String(request, StandardCharsets.US_ASCII).split(" ", 3);
        return kindOf(words[0], words[1]);
    }

    /** The kind of a request: a hash of its method and its path. */
    public static int kindOf(String method, String target) {
        int end = target.indexOf('?');
        return 31 * method.hashCode() + (end < 0 ? target : target.substring(0, end)).hashCode();
    }

    /** In recordings, a reply is the whole response without the HTTP version at its start. */
    @Override
    public WireProtocol forRecording() {
        return new HttpProtocol(security, true);
    }

    @Override
    public byte[] hello(Lifetime lifetime) {
        return request("GET", "/nacos/v1/ns/operator/metrics");
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        String metadata = "{\"version\":\"" + version + "\"," + LONG_TIMEOUTS + '}';
        return request(
                "POST",
                INSTANCE + parameters(service, instance) + "&ephemeral=true&weight=1.0&metadata=" + encode(metadata));
    }

    @Override
    public List<byte[]> registerAll(String service, List<Address> instances, String version) {
        return instances.stream()
                .map(instance -> register(service, instance, version))
                .toList();
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return request("DELETE", INSTANCE + parameters(service, instance) + "&ephemeral=true");
    }

    /** The short form without the instance's data, which clients use after the server has allowed it. */
    @Override
    public byte[] heartbeat(String service, Address instance) {
        return request("PUT", INSTANCE + "/beat" + parameters(service, instance));
    }

    @Override
    public byte[] subscribe(String service) {
        return query(service);
    }

    @Override
    public byte[] resume(String service, long epoch, long revision) {
        return query(service);
    }

    @Override
    public byte[] query(String service) {
        return request("GET", INSTANCE + "/list?namespaceId=public&serviceName=" + name(service));
    }

    private static String parameters(String service, Address instance) {
        return "?namespaceId=public&serviceName=" + name(service) + "&clusterName=DEFAULT&ip=" + instance.ip()
                + "&port=" + instance.port();
    }

    private static String name(String service) {
        return encode("DEFAULT_GROUP@@" + service);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** A request that waits for a change of a configuration that does not exist. The server answers after half a minute. */
    public static byte[] longPoll(String dataId) {
        String body = "Listening-Configs=" + dataId + "%02DEFAULT_GROUP%02%01";
        return ("POST /nacos/v1/cs/configs/listener HTTP/1.1\r\nHost: localhost\r\nLong-Pulling-Timeout: 30000\r\n"
                        + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + body.length()
                        + "\r\n\r\n"
                        + body)
                .getBytes(StandardCharsets.US_ASCII);
    }

    private byte[] request(String method, String target) {
        return (method + ' ' + target + " HTTP/1.1\r\nHost: localhost\r\nUser-Agent: Nacos-Java-Client:v1.4.8\r\n"
                        + (security.token().isEmpty() ? "" : "Authorization: Bearer " + security.token() + "\r\n")
                        + "Content-Length: 0\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public boolean isSuccess(byte[] reply) {
        String text = describe(reply);
        return text.startsWith(OK) && !text.contains(UNKNOWN);
    }

    @Override
    public String describe(byte[] reply) {
        return new String(reply, StandardCharsets.UTF_8);
    }

    @Override
    public long revision(byte[] reply) {
        return 0;
    }

    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        try {
            return NacosProtocol.listUpdate(JSON.readTree(message, OK.length(), message.length - OK.length()));
        } catch (IOException failure) {
            throw new IllegalArgumentException("message of " + message.length + " bytes: invalid JSON", failure);
        }
    }
}
