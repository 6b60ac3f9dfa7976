// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.base.Splitter;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An account with Nacos's {@code rw} updates its instances, and changes nothing that an operator has set. */
@Tag("security")
@Execution(ExecutionMode.CONCURRENT)
class WriterUpdatesTest extends Sites {

    private final ApiToken operator = ApiToken.random();
    private final ApiToken writer = ApiToken.random();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void aWriterDisablesAndEnablesItsInstanceOnEachRoute() throws Exception {
        Site site = start();
        for (String route : List.of(
                "PUT v1/ns/instance",
                "PATCH v1/ns/instance",
                "PUT v2/ns/instance",
                "PUT v3/admin/ns/instance",
                "PUT v3/admin/ns/instance/partial")) {
            assertThat(update(site, route, "enabled=false")).as(route).isEqualTo(200);
            assertThat(site.ports("db")).isEmpty();
            assertThat(update(site, route, "enabled=true&weight=3")).isEqualTo(200);
            assertThat(site.list("db")).extracting(Instance::getWeight).containsExactly(3.0);
            assertThat(update(site, route, "enabled=false&namespaceId=prod")).isEqualTo(403);
        }
    }

    @Test
    void theValuesOfAnOperatorStayAlsoAfterARestart() throws Exception {
        try (Site first = start()) {
            first.operator()
                    .setOverride(
                            override().setWeight(5).putMetadata("lane", "gray").build());
            assertThat(put(first, "enabled=false&weight=1&metadata=lane%3Dblue"))
                    .isEqualTo(200);
        }
        Site site = start();
        assertThat(site.ports("db")).isEmpty();

        assertThat(put(site, "enabled=true&weight=1")).isEqualTo(200);
        assertThat(put(site, "enabled=true")).isEqualTo(200);
        assertThat(put(site, "weight=9")).isEqualTo(403);
        assertThat(put(site, "metadata=lane%3Dblue")).isEqualTo(403);
        assertThat(put(site, "metadata=roster.check%3Dnone")).isEqualTo(403);

        assertThat(site.list("db"))
                .extracting(Instance::getWeight, each -> each.getMetadataOrThrow("lane"))
                .containsExactly(tuple(5.0, "gray"));
    }

    @Test
    void aWriterCannotEnableWhatAnOperatorHasDisabled() throws Exception {
        Site site = start();
        assertThat(put(site, "enabled=false")).isEqualTo(200);
        site.operator().setOverride(override().setEnabled(false).build());

        assertThat(put(site, "enabled=false")).isEqualTo(200);
        assertThat(put(site, "enabled=true")).isEqualTo(403);

        assertThat(site.ports("db")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriterEndsNoDrain(boolean keepsListed) throws Exception {
        Site site = start();
        site.operator()
                .drain(DrainRequest.newBuilder()
                        .setService(Site.service("db"))
                        .setInstance(Site.key(1))
                        .setKeepListed(keepsListed)
                        .build());

        assertThat(put(site, "enabled=true&weight=2")).isEqualTo(403);
        assertThat(put(site, "enabled=false&weight=2")).isEqualTo(200);
        assertThat(put(site, "enabled=true&weight=2")).isEqualTo(keepsListed ? 200 : 403);

        assertThat(site.list("db")).noneMatch(each -> each.getWeight() > 0);
    }

    private Site start() throws IOException {
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(writer, "app", "write public")
                .in(folder.resolve("users.json"));
        Site site = site("server", Map.of(Setting.USERS, users)).as(operator);
        site.register("db", 1);
        return site;
    }

    private static SetOverrideRequest.Builder override() {
        return SetOverrideRequest.newBuilder().setService(Site.service("db")).setInstance(Site.key(1));
    }

    private int put(Site site, String values) throws IOException, InterruptedException {
        return update(site, "PUT v1/ns/instance", values);
    }

    private int update(Site site, String route, String values) throws IOException, InterruptedException {
        List<String> parts = Splitter.on(' ').splitToList(route);
        URI uri = URI.create("http://127.0.0.1:" + site.port() + "/nacos/" + parts.get(1)
                + "?serviceName=db&ip=127.0.0.9&port=1&" + values);
        return http.send(
                        HttpRequest.newBuilder(uri)
                                .method(parts.get(0), HttpRequest.BodyPublishers.noBody())
                                .header("Authorization", "Bearer " + writer.secret())
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
