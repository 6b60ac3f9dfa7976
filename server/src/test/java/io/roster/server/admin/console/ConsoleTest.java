// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files and events of the console. How people use it is in {@code ConsoleIT}. */
class ConsoleTest {

    private static final Path PAGES = Path.of("src/main/resources/ui");

    @AutoClose
    private final RosterServer server =
            RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0).start();

    private final HttpClient client = HttpClient.newHttpClient();

    ConsoleTest() throws IOException {}

    private HttpRequest request(String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private HttpResponse<byte[]> get(String path, String... headers) throws Exception {
        return client.send(request(path, headers), BodyHandlers.ofByteArray());
    }

    @ParameterizedTest
    @CsvSource({
        "/,/ui/",
        "/ui,/ui/",
        "/nacos,/nacos/ui/",
        "/nacos/,/nacos/ui/",
        "/nacos/ui,/nacos/ui/",
        "/nacos/index.html,/nacos/ui/"
    })
    void theAddressesThatPeopleTryLeadToTheConsole(String path, String home) throws Exception {
        HttpResponse<byte[]> answer = get(path);
        assertThat(answer.statusCode()).isEqualTo(302);
        String location = answer.headers().firstValue("Location").orElseThrow();
        assertThat(URI.create("/registry" + path).resolve(location)).hasPath("/registry" + home);
        assertThat(get(home).statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"/nacos, true", "/nacos, false", "/a/b, false"})
    void theApiBelowTheContextPathHasItsOwnSwitch(String base, boolean isOn) throws Exception {
        try (RosterServer other = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.CONTEXT_PATH, base)
                .set(Setting.API_BELOW_CONTEXT_PATH, isOn)
                .start()) {
            URI root = URI.create("http://127.0.0.1:" + other.port());
            for (String path : List.of(
                    "/ui/", "/ui/session", "/health/live", "/roster.v1.Operator/GetServer", "/v1/roster/backup")) {
                assertThat(call(root.resolve(path)).statusCode()).as(path).isNotEqualTo(404);
                assertThat(call(root.resolve(base + path)).statusCode() != 404)
                        .as(path)
                        .isEqualTo(isOn);
            }
            assertThat(call(root.resolve(base + "/v3/admin/core/state")).statusCode())
                    .isEqualTo(200);
            for (String path : List.of(base, base + '/', base + "/index.html")) {
                String location = call(root.resolve(path))
                        .headers()
                        .firstValue("Location")
                        .orElseThrow();
                assertThat(URI.create("/registry" + path).resolve(location))
                        .hasPath("/registry" + (isOn ? base : "") + "/ui/");
            }
        }
    }

    private HttpResponse<Void> call(URI uri) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (uri.getPath().contains("/roster.v1.")) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString("{}"));
        }
        return client.send(request.build(), BodyHandlers.discarding());
    }

    @Test
    void everyFileThatAPageNamesIsServedAndTheWholeIsSmall() throws Exception {
        Set<String> names = new TreeSet<>(Set.of(""));
        try (Stream<Path> files = Files.list(PAGES)) {
            for (Path file : files.toList()) {
                names.add(file.getFileName().toString());
                Matcher references = Pattern.compile("(?:src=\"|href=\"|from '\\./)([a-z-]+\\.[a-z]+)")
                        .matcher(Files.readString(file));
                while (references.find()) {
                    names.add(references.group(1));
                }
            }
        }
        int total = 0;
        for (String name : names) {
            HttpResponse<byte[]> file = get("/ui/" + name, "Accept-Encoding", "gzip");
            assertThat(file.statusCode()).as(name).isEqualTo(200);
            assertThat(file.headers().firstValue("Content-Security-Policy").orElse(""))
                    .contains("default-src 'none'", "script-src 'self'");
            total += file.body().length;
        }
        assertThat(total).as("compressed bytes of %s", names).isLessThan(268_000);
    }

    @Test
    void anUnchangedFileIsNotSentAgain() throws Exception {
        HttpResponse<byte[]> compressed = get("/ui/app.js", "Accept-Encoding", "gzip");
        HttpResponse<byte[]> plain = get("/ui/app.js");
        try (InputStream file = new GZIPInputStream(new ByteArrayInputStream(compressed.body()))) {
            assertThat(file.readAllBytes()).isEqualTo(plain.body());
        }
        String tag = plain.headers().firstValue("ETag").orElseThrow();
        HttpResponse<byte[]> again = get("/ui/app.js", "If-None-Match", tag);
        assertThat(again.statusCode()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
        assertThat(again.headers().firstValue("Content-Length")).isEmpty();
        assertThat(tag).as("one tag for both encodings").startsWith("W/");
        assertThat(get("/ui/app.js", "If-None-Match", "\"other\", " + tag.substring(2))
                        .statusCode())
                .isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/ui/x", "/ui/../ui/x.js", "/ui/%2e%2e/application", "/ui/%2Fetc%2Fpasswd", "/ui/ui/app.js"})
    void thereAreNoOtherFiles(String path) throws Exception {
        assertThat(get(path).statusCode()).isBetween(400, 404);
    }

    @Test
    void aLogoutEndsTheCookieOnTheServer(@TempDir Path folder) throws Exception {
        Path users = new UsersText().user("deployer", "read *").in(folder.resolve("users.json"));
        try (RosterServer secured = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.USERS, users)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .start()) {
            HttpResponse<String> login = post(secured, "/ui/login", "", "user=deployer&password=secret");
            String cookie =
                    login.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
            assertThat(session(secured, cookie)).isEqualTo(200);
            assertThat(post(secured, "/ui/logout", cookie, "").statusCode()).isEqualTo(200);
            assertThat(session(secured, cookie)).isEqualTo(403);
        }
    }

    @Test
    void twoReadersCannotTakeAllLivePages(@TempDir Path folder) throws Exception {
        List<ApiToken> tokens = List.of(ApiToken.random(), ApiToken.random(), ApiToken.random());
        UsersText users = new UsersText();
        tokens.forEach(token -> users.token(token, "reader-" + tokens.indexOf(token), "read *"));
        List<InputStream> pages = new ArrayList<>();
        List<Integer> totals = new ArrayList<>();
        try (RosterServer secured = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.USERS, users.in(folder.resolve("users.json")))
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .start()) {
            URI events = URI.create("http://127.0.0.1:" + secured.port() + "/ui/events");
            for (ApiToken token : tokens) {
                HttpRequest open = HttpRequest.newBuilder(events)
                        .header("Authorization", "Bearer " + token.secret())
                        .build();
                HttpResponse<InputStream> answer = client.send(open, BodyHandlers.ofInputStream());
                while (answer.statusCode() == 200 && pages.size() < 200) {
                    pages.add(answer.body());
                    answer = client.send(open, BodyHandlers.ofInputStream());
                }
                answer.body().close();
                totals.add(pages.size());
            }
            for (InputStream page : pages) {
                page.close();
            }
        }
        assertThat(totals).as("each gets half of what the others leave").containsExactly(50, 75, 87);
    }

    private HttpResponse<String> post(RosterServer to, String path, String cookie, String form) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port() + path))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .header("Cookie", cookie)
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build(),
                BodyHandlers.ofString());
    }

    private int session(RosterServer of, String cookie) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + of.port() + "/ui/session");
        return client.send(HttpRequest.newBuilder(uri).header("Cookie", cookie).build(), BodyHandlers.ofString())
                .statusCode();
    }

    /** Reads events until one has this name, and returns its id. */
    private static String awaitEvent(InputStream events, String name) throws IOException {
        StringBuilder read = new StringBuilder();
        Pattern event = Pattern.compile("event: " + name + "\nid: (\\S+)\ndata: \\{.*}\n\n");
        Matcher found = event.matcher(read);
        while (!found.find()) {
            read.append(new String(new byte[] {(byte) events.read()}, StandardCharsets.US_ASCII));
            found = event.matcher(read);
        }
        return found.group(1);
    }

    private void register(String ip) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port()
                        + "/nacos/v1/ns/instance?serviceName=orders&port=80&ip=" + ip))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(client.send(request, BodyHandlers.ofString()).body()).isEqualTo("ok");
    }

    @Test
    void aPageThatConnectsAgainGetsAnEventOnlyIfItHasMissedAChange() throws Exception {
        String path = "/ui/events?service=orders";
        String lastId;
        try (InputStream events =
                client.send(request(path), BodyHandlers.ofInputStream()).body()) {
            awaitEvent(events, "open");
            register("10.0.0.1");
            lastId = awaitEvent(events, "change");
        }
        assertThat(lastId).endsWith(":1");
        register("10.0.0.2");
        try (InputStream events = client.send(request(path, "Last-Event-ID", lastId), BodyHandlers.ofInputStream())
                .body()) {
            lastId = awaitEvent(events, "change");
        }
        assertThat(lastId).endsWith(":2");
        try (InputStream events = client.send(request(path, "Last-Event-ID", lastId), BodyHandlers.ofInputStream())
                .body()) {
            assertThat(awaitEvent(events, "(?:tick|change)")).isEqualTo(lastId);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "1:2:3", ":", "99999999999999999999:1", "\u00e4"})
    void anUnknownEventIdIsAnOldOne(String id) throws Exception {
        register("10.0.0.1");
        try (InputStream events = client.send(
                        request("/ui/events?service=orders", "Last-Event-ID", id), BodyHandlers.ofInputStream())
                .body()) {
            assertThat(awaitEvent(events, "(?:tick|change)")).endsWith(":1");
        }
    }

    @Test
    void theNumberOfOpenPagesIsLimited() throws Exception {
        List<HttpResponse<InputStream>> open = new java.util.ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                HttpResponse<InputStream> page = client.send(request("/ui/events"), BodyHandlers.ofInputStream());
                assertThat(page.statusCode()).isEqualTo(200);
                open.add(page);
            }
            assertThat(get("/ui/events").statusCode()).isEqualTo(503);
        } finally {
            for (HttpResponse<InputStream> page : open) {
                page.body().close();
            }
        }
    }
}
