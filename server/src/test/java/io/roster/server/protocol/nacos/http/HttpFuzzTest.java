// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.fixture.Mutations;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Property;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.transport.http.FormDecoder;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Sends random and mutated parameters, forms and requests. The server answers or refuses each of them and keeps
 * working.
 */
class HttpFuzzTest {

    private static final List<byte[]> QUERIES = bytes(
            "serviceName=g@@orders&ip=10.0.0.1&port=80&weight=1.0&healthy=true&metadata=%7B%22a%22%3A%22b%22%7D",
            "serviceName=orders&groupName=g&namespaceId=public&clusterName=east&ephemeral=true&enabled=on",
            "serviceName=%E4%B8%AD&ip=10.0.0.1&port=80&metadata=a%3Db%2Cc%3Dd&encoding=GBK",
            "pageNo=1&pageSize=10&encoding=UTF-8&encoding=UTF-8&beat=%7B%22ip%22%3A%221.1.1.1%22%2C%22port%22%3A1%7D");

    private static final List<byte[]> REQUESTS = List.of(
            request(
                    "serviceName=orders&ip=10.0.0.1&port=80",
                    "POST /nacos/v1/ns/instance",
                    "Content-Type: application/x-www-form-urlencoded",
                    "Content-Length: 38"),
            request(
                    "",
                    "PUT /nacos/v1/ns/instance/beat?serviceName=orders&"
                            + "beat=%7B%22ip%22%3A%2210.0.0.1%22%2C%22port%22%3A80%7D"),
            request("", "GET /nacos/v1/ns/instance/list?serviceName=orders&clusters=a,b&healthyOnly=true&udpPort=1"),
            request("", "GET //nacos/v3/admin/ns/service/list?pageNo=1&pageSize=10"),
            request("", "DELETE /nacos/v2/ns/instance?serviceName=orders&ip=10.0.0.1&port=80"),
            request("", "PATCH /nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80&metadata=%7B%7D"));

    private static final List<String> CHARSETS =
            List.copyOf(Charset.availableCharsets().keySet());
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private static byte[] request(String body, String line, String... headers) {
        String head = line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
        String more = List.of(headers).stream().map(each -> each + "\r\n").collect(Collectors.joining());
        return (head + more + "\r\n" + body).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static @Nullable HttpServer server;

    private final FormReader reader =
            new FormReader(new io.roster.server.protocol.nacos.model.NacosDecoder(Limits.DEFAULT));

    private static List<byte[]> bytes(String... texts) {
        return List.of(texts).stream()
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    @BeforeAll
    static void start() {
        server = HttpServer.start();
    }

    @AfterAll
    static void stop() {
        started().close();
    }

    private static HttpServer started() {
        if (server == null) {
            throw new IllegalStateException("not started");
        }
        return server;
    }

    @Test
    void anyParametersAreReadOrRefused() {
        Property.check(1_000, values -> {
            byte[] query = Mutations.any(values, 80, QUERIES);
            byte[] form = Mutations.any(values, 80, QUERIES);
            boolean isDecoded = isAccepted(() -> {
                Parameters parameters = FormDecoder.decode(
                        new String(query, StandardCharsets.ISO_8859_1),
                        form,
                        List.of(),
                        true,
                        FormDecoder.Repeated.REFUSED);
                values.count("service", isAccepted(() -> reader.service(parameters)), 10);
                values.count("instance", isAccepted(() -> reader.instance(parameters)), 5);
                values.count("instance key", isAccepted(() -> reader.key(parameters)), 10);
                values.count("boolean", isAccepted(() -> parameters.flag("healthy", true)), 50);
                values.count("number", isAccepted(() -> parameters.number("pageNo", 1, 1, 100)), 50);
            });
            values.count("decoded", isDecoded, 10);
        });
    }

    @Test
    void anyCharsetIsDecodedOrRefused() {
        Property.check(300, values -> {
            String charset = values.nextBoolean() ? values.show(values.pick(CHARSETS)) : values.text(LETTERS, 0, 12);
            byte[] form = Mutations.any(values, 80, QUERIES);
            boolean isDecoded = isAccepted(() ->
                    FormDecoder.decode("encoding=" + charset, form, List.of(), true, FormDecoder.Repeated.REFUSED));
            values.count("decoded", isDecoded, 10);
        });
    }

    private static boolean isAccepted(Runnable reading) {
        try {
            reading.run();
            return true;
        } catch (HttpError refused) {
            assertThat(refused.status()).isBetween(400, 499);
            return false;
        } catch (RegistryException refused) {
            assertThat(refused.code())
                    .isIn(RegistryException.Code.INVALID_ARGUMENT, RegistryException.Code.UNIMPLEMENTED);
            return false;
        }
    }

    @Test
    void anyRequestIsAnsweredOrItsConnectionIsClosed() {
        Property.check(150, values -> {
            byte[] request = Mutations.of(values, REQUESTS);
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), started().port())) {
                socket.setSoTimeout(10_000);
                socket.getOutputStream().write(request);
                socket.shutdownOutput();
                String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
                assertThat(answer).doesNotContain(" 500 ").doesNotContain("see its log");
                values.count("accepted", answer.startsWith("HTTP/1.1 200 "), 2);
            } catch (SocketException reset) {
                // The system resets a connection that is closed while bytes after its last request still arrive.
                values.count("accepted", false, 2);
            }
            assertThat(started().bare("GET", "/health/ready", "").status()).isEqualTo(200);
        });
    }
}
