// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.Setting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long requests whose caller is not known, or only when the body has been read. */
class UnknownCallersTest {

    private static final String FORM = "application/x-www-form-urlencoded";

    private static final String CONFIG = "/nacos/v1/cs/configs";

    private static final String PAGE = "https://console.example.com";

    private static SecuredHttp http;

    @BeforeAll
    static void start(@TempDir Path folder) {
        http = new SecuredHttp(folder, Map.of(Setting.DURABLE, true, Setting.CORS_ORIGINS, PAGE));
    }

    @AfterAll
    static void stop() {
        http.close();
    }

    /** The answer comes although the body never does. */
    @ParameterizedTest
    @CsvSource({
        "/nacos/v1/ns/instance,           " + FORM + ",          30000000, 403",
        "/nacos/v1/cs/configs,            " + FORM + ",          30000000, 403",
        "/nacos/v1/cs/configs/listener,   " + FORM + ",          30000000, 413",
        "/nacos/v1/auth/login,            " + FORM + ",          70000,    413",
        "/ui/login,                       " + FORM + ",          70000,    413",
        "/nacos/v1/cs/configs?import=true, multipart/form-data,  70000,    403",
        "/nacos/v3/admin/cs/config/clone, application/json,      70000,    403",
        "/roster.v1.Config/Publish,       application/json,      70000,    401",
        "/roster.v1.Auth/Login,           application/json,      70000,    413",
        "/unknown,                        " + FORM + ",          30000000, 403",
    })
    void aLongBodyWithoutCredentialsIsRefusedBeforeItArrives(String path, String type, int length, int status)
            throws IOException {
        assertThat(answerToHead(path, type, length).get(0)).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void aPageOfAnAllowedOriginCanReadTheRefusal() throws IOException {
        assertThat(answerToHead("/nacos/v1/ns/instance", FORM, 30_000_000))
                .anyMatch(header -> header.equalsIgnoreCase("Access-Control-Allow-Origin: " + PAGE));
    }

    /** The lines before the body of the answer. */
    private static List<String> answerToHead(String path, String type, int length) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
            socket.setSoTimeout(60_000);
            String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nOrigin: " + PAGE + "\r\nContent-Type: "
                    + type + "\r\nContent-Length: " + length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            BufferedReader answer =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            List<String> lines = new ArrayList<>();
            for (String line = answer.readLine(); line != null && !line.isEmpty(); line = answer.readLine()) {
                lines.add(line);
            }
            return lines;
        }
    }

    @Test
    void aLongFormMayContainItsCredentials() {
        String content = "x".repeat(2 << 20);
        String form = "dataId=long&group=G&content=" + content;
        assertThat(http.bare("POST", CONFIG, form).status()).isEqualTo(403);
        assertThat(http.bare("POST", CONFIG, form + "&accessToken=wrong").status())
                .isEqualTo(403);
        assertThat(http.bare("POST", CONFIG, form + "&username=deployer&password=secret")
                        .status())
                .as("deployer may not write configurations")
                .isEqualTo(403);
        assertThat(http.bare("POST", CONFIG, form + "&accessToken=" + http.writer.secret())
                        .body())
                .isEqualTo("true");
        assertThat(http.bare("GET", CONFIG + "?dataId=long&group=G&accessToken=" + http.reader.secret(), "")
                        .body())
                .isEqualTo(content);
    }

    /** Credentials come first: nothing else of the form is decoded. */
    @Test
    void aMalformedFormWithoutCredentialsIsRefusedForThem() {
        assertThat(http.bare("POST", "/nacos/v1/ns/instance", "ip=%zz").status())
                .isEqualTo(403);
        assertThat(http.bare("POST", "/nacos/v1/ns/instance", "ip=%zz&accessToken=" + http.writer.secret())
                        .status())
                .isEqualTo(400);
        assertThat(http.bare("POST", "/nacos/v1/ns/instance", "accessToken=" + "x".repeat(20_000))
                        .status())
                .isEqualTo(400);
    }
}
