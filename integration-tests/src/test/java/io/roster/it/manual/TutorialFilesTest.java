// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tutorial's files agree with its page, with each other and with the packages. {@link TutorialIT} runs them. */
class TutorialFilesTest {

    private static final Pattern PROJECT_LINK = Pattern.compile("]\\(tutorial/([^)]+)\\)");

    /** A listing shows the file of the last link above it. */
    @Test
    void theListingsAreTheFilesOfTheProject() throws IOException {
        List<Document.Block> listings = Document.read(Tutorial.PAGE).blocks().stream()
                .filter(block -> !List.of("shell", "text").contains(block.language()))
                .toList();
        assertThat(listings).isNotEmpty();
        for (Document.Block listing : listings) {
            String name = PROJECT_LINK
                    .matcher(listing.before())
                    .results()
                    .reduce((first, last) -> last)
                    .orElseThrow()
                    .group(1);
            String file = Tutorial.file(name).replaceAll("(?m)^(// SPDX|# SPDX|package |import ).*\n", "");
            if (name.equals("pom.xml")) {
                assertThat(file).contains(listing.text().indent(4));
            } else {
                assertThat(listing.text().strip()).as(name).isEqualTo(file.strip());
            }
        }
    }

    @Test
    void theKubernetesGuideShowsTheDeploymentOfTheShop() throws IOException {
        String deployment = Tutorial.file("kubernetes/shop.yaml").replaceAll("# SPDX.*|(?s)---.*", "");

        assertThat(Document.MANUAL.resolve("kubernetes.md")).content().contains(deployment.strip());
    }

    @Test
    void theProjectUsesThisVersionOfRoster() throws IOException {
        assertThat(Tutorial.file("pom.xml")).contains("<roster.version>" + Packages.VERSION + "</roster.version>");
        assertThat(composeService("roster").path("image").asText()).isEqualTo("roster:" + Packages.VERSION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "shop"})
    void composeBuildsTheImageThatKubernetesRuns(String application) throws IOException {
        JsonNode service = composeService(application);

        assertThat(service.at("/build/args/APP").asText()).isEqualTo(application);
        assertThat(service.required("image"))
                .isEqualTo(Tutorial.container(application).required("image"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "shop"})
    void containersConnectToThePortOfTheImageAndTheChart(String application) throws IOException {
        assertThat(composeService(application).at("/environment/ROSTER_SERVER").asText())
                .isEqualTo("roster:8848");
        assertThat(Tutorial.environment(application, "")).containsEntry("ROSTER_SERVER", "roster:8848");
        assertThat(packaging("image/Dockerfile")).contains("EXPOSE 8848");
        assertThat(packaging("chart/templates/services.yaml")).contains("port: 8848");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "shop"})
    void probesUseThePortOfTheApplication(String application) throws IOException {
        JsonNode container = Tutorial.container(application);
        JsonNode properties = Tutorial.yaml(application + "/src/main/resources/application.yml")
                .get(0);

        assertThat(container.at("/ports/0/containerPort").asInt())
                .isEqualTo(properties.at("/server/port").asInt(8080));
        assertThat(container.findValuesAsText("port"))
                .hasSize(3)
                .containsOnly(container.at("/ports/0/name").asText());
    }

    @Test
    void theServiceOfTheShopReachesItsPods() throws IOException {
        List<JsonNode> objects = Tutorial.yaml("kubernetes/shop.yaml");
        JsonNode service = objects.get(1).required("spec");

        assertThat(service.required("selector")).isEqualTo(objects.get(0).at("/spec/template/metadata/labels"));
        assertThat(service.requiredAt("/ports/0/targetPort"))
                .isEqualTo(Tutorial.container("shop").at("/ports/0/name"));
    }

    private static JsonNode composeService(String name) throws IOException {
        return Tutorial.yaml("compose.yaml").get(0).requiredAt("/services/" + name);
    }

    private static String packaging(String name) throws IOException {
        return Files.readString(Document.ROOT.resolve("server/release").resolve(name));
    }
}
