// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.bench.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real Keycloak on loopback. Its realm has the user {@code alice} in the group {@code platform}. Used by one thread. */
final class Keycloak implements AutoCloseable {

    /** The claim {@code sub} of {@code alice}. */
    static final String SUBJECT = "0a11ce00-0000-4000-8000-000000000000";

    private static final Path ARCHIVE = ProgramHome.PROGRAMS.resolve("keycloak-quarkus-dist.tar.gz");

    /** It builds itself before its first start. */
    private static final Duration START = Duration.ofMinutes(14);

    /** More than the pages and redirects of a login with consent. */
    private static final int MAX_STEPS = 12;

    private static final Pattern FORM = Pattern.compile("<form[^>]* action=\"([^\"]+)\"");
    private static final Pattern HIDDEN =
            Pattern.compile("<input type=\"hidden\" name=\"([^\"]+)\" value=\"([^\"]*)\"");

    private static final String REALM = """
            {"realm": "staff", "enabled": true, "groups": [{"name": "platform"}],
             "users": [{"id": "%s", "username": "alice", "enabled": true, "groups": ["/platform"],
               "firstName": "Alice", "lastName": "Example", "email": "alice@example.com",
               "credentials": [{"type": "password", "value": "secret"}]}]}
            """.formatted(SUBJECT);

    private final int port = FreePort.several(1).get(0);
    private final String url = "http://127.0.0.1:" + port;
    private final ExternalProgram program;

    /** Unpacks it into an empty folder, and starts it in the background. */
    Keycloak(Path folder) throws IOException, InterruptedException {
        assumeTrue(Files.exists(ARCHIVE), "Keycloak was not downloaded (expected: .ci/run KeycloakIT)");
        Process tar = new ProcessBuilder(
                        "tar", "-xzf", ARCHIVE.toString(), "--strip-components=1", "-C", folder.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
        program = ExternalProgram.start(List.of(
                "env",
                "-i",
                "PATH=/usr/bin:/bin",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1 -Duser.home=" + folder + " -Djava.io.tmpdir=" + folder,
                // Its build looks for SSSD on the system's bus, which a network namespace does not hide.
                "DBUS_SYSTEM_BUS_ADDRESS=unix:path=" + folder.resolve("no-bus"),
                "KC_BOOTSTRAP_ADMIN_USERNAME=admin",
                "KC_BOOTSTRAP_ADMIN_PASSWORD=secret",
                folder.resolve("bin/kc.sh").toString(),
                "start-dev",
                "--http-host=127.0.0.1",
                "--http-port=" + port));
    }

    /** Waits until it has started, and creates the realm. */
    void createRealm() throws IOException, InterruptedException {
        await().atMost(START)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> program.hasPrinted(line -> line.contains("Listening on: " + url)));
        // It listens before it has prepared its database.
        await().atMost(START)
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        new FormClient().get(URI.create(url + "/realms/master")).statusCode() == 200);
        create("/admin/realms", REALM);
    }

    String issuer() {
        return url + "/realms/staff";
    }

    /** Imports a client as the admin console does. Returns its secret; empty for a public client. */
    String importClient(String json) throws IOException, InterruptedException {
        URI secret = URI.create(create("/admin/realms/staff/clients", json) + "/client-secret");
        return field(asAdmin(HttpRequest.newBuilder(secret)), "value");
    }

    /**
     * Opens a page as a new visitor, logs in and consents.
     *
     * @return the first address outside Keycloak, which is not opened; or that of its last page
     */
    URI logIn(String page) throws IOException, InterruptedException {
        FormClient browser = new FormClient();
        HttpResponse<String> response = browser.get(URI.create(page));
        for (int step = 0; step < MAX_STEPS; step++) {
            assertThat(response.statusCode()).as(response.body()).isLessThan(400);
            String target = response.headers().firstValue("Location").orElse("");
            Matcher form = FORM.matcher(response.body());
            if (target.isEmpty() && !form.find()) {
                return response.uri();
            }
            URI next = response.uri().resolve(target.isEmpty() ? form.group(1).replace("&amp;", "&") : target);
            if (!next.toString().startsWith(url + '/')) {
                return next;
            }
            Map<String, String> fields =
                    new HashMap<>(Map.of("username", "alice", "password", "secret", "accept", "Yes"));
            HIDDEN.matcher(response.body()).results().forEach(each -> fields.put(each.group(1), each.group(2)));
            response = target.isEmpty() ? browser.post(next, fields) : browser.get(next);
        }
        throw new AssertionError("the login does not end: " + response.body());
    }

    @Override
    public void close() {
        program.close();
    }

    /** Returns the URL of the new object. */
    private String create(String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = asAdmin(HttpRequest.newBuilder(URI.create(url + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json)));
        assertThat(response.statusCode())
                .as("%s from %s", response.body(), program)
                .isEqualTo(201);
        return response.headers().firstValue("Location").orElseThrow();
    }

    /** Logs in for each request, because an administrator's token lasts only a minute. */
    private HttpResponse<String> asAdmin(HttpRequest.Builder request) throws IOException, InterruptedException {
        FormClient admin = new FormClient();
        HttpResponse<String> login = admin.post(
                URI.create(url + "/realms/master/protocol/openid-connect/token"),
                Map.of("grant_type", "password", "client_id", "admin-cli", "username", "admin", "password", "secret"));
        return admin.send(request.header("Authorization", "Bearer " + field(login, "access_token")));
    }

    private static String field(HttpResponse<String> response, String name) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body()).path(name).asText();
    }
}
