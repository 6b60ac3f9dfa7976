// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.outcome.Futures;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Roster applies no selector of Nacos, so it accepts no new one. */
class NacosSelectorsTest extends Sites {

    private static final String LABEL = "{'type':'label','expression':'zone'}";
    private static final String REJECTED = "applies no selectors";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @ParameterizedTest
    @ValueSource(strings = {"v1/ns", "v2/ns", "v3/admin/ns"})
    void aNewLabelSelectorIsRejected(String api) throws Exception {
        Site site = site("one");
        assertThat(send(site, "POST", api + "/service", LABEL))
                .startsWith("400")
                .contains(REJECTED);
        assertThat(send(site, "POST", api + "/service", "{'type':'none'}")).startsWith("200");
        assertThat(send(site, "PUT", api + "/service", LABEL)).startsWith("400").contains(REJECTED);
        assertThatThrownBy(() -> declare(site, "zone")).hasMessageContaining(REJECTED);
    }

    @Test
    void aListOfServicesWithALabelSelectorIsRejected() throws Exception {
        Site site = site("one");
        assertThat(send(site, "GET", "v1/ns/service/list", LABEL))
                .startsWith("400")
                .contains(REJECTED);
        assertThat(send(site, "GET", "v3/admin/ns/service/list", LABEL)).startsWith("400");
        assertThat(send(site, "GET", "v1/ns/service/list", "{'type':'none'}")).startsWith("200");
    }

    @Test
    void aStoredSelectorCanBeWrittenBackAndRemoved() throws Exception {
        Site site = site("one");
        ServiceName db = new ServiceName("public", "DEFAULT_GROUP", "db");
        ConfigureService copy =
                new ConfigureService(db, null, null, Map.of(), Map.of("type", "label", "expression", "zone"), null);
        Futures.<ServiceSettings>applied(ack -> site.parts().commands().write(copy, ack))
                .join();

        declare(site, "zone");
        assertThatThrownBy(() -> declare(site, "rack")).hasMessageContaining(REJECTED);
        site.roster("service", "set", "db", "--slow-start", "1m");
        assertThat(send(site, "PUT", "v1/ns/service", LABEL.replace("}", ",'contextType':'CMDB'}")))
                .startsWith("200");
        assertThat(send(site, "GET", "v1/ns/service", "")).contains("\"expression\":\"zone\"");

        assertThat(send(site, "PUT", "v1/ns/service", "{'type':'none'}")).startsWith("200");
        assertThat(send(site, "GET", "v1/ns/service", "")).doesNotContain("expression");
    }

    private static void declare(Site site, String expression) {
        var unused = site.operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(Site.service("db"))
                        .setDeclaration(ServiceDeclaration.newBuilder()
                                .putSelector("type", "label")
                                .putSelector("expression", expression))
                        .build());
    }

    /** The status and the body of the response. */
    private String send(Site site, String method, String path, String selector)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + site.port() + "/nacos/" + path
                + "?serviceName=db&protectThreshold=0&pageNo=1&pageSize=9&selector="
                + URLEncoder.encode(selector.replace('\'', '"'), UTF_8));
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
