// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The Helm chart and the example for Compose, as far as they run without Kubernetes and a container engine. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class DeploymentsIT {

    private static final String CHART = " $RELEASE/roster-chart-" + Packages.VERSION + ".tgz";

    @TempDir
    private Path folder;

    private static List<JsonNode> yaml(String text) {
        return Streams.stream(new Load(LoadSettings.builder().build()).loadAllFromString(text))
                .map(new ObjectMapper()::<JsonNode>valueToTree)
                .toList();
    }

    private Packages.Result helm(String arguments) throws Exception {
        return Packages.run(folder, "HOME=$PWD " + OtherClient.program("helm") + " " + arguments);
    }

    private JsonNode pod(String values) throws Exception {
        return yaml(helm("template registry" + CHART + values).succeeded()).stream()
                .filter(each -> each.path("kind").asText().equals("StatefulSet"))
                .findAny()
                .orElseThrow()
                .at("/spec/template/spec");
    }

    @Test
    void helmAcceptsAndRendersTheChart() throws Exception {
        helm("lint --strict" + CHART).succeeded();

        JsonNode secured = pod("");
        assertThat(secured.at("/containers/0/image").asText()).isEqualTo("roster:" + Packages.VERSION);
        assertThat(secured.at("/containers/0/args").toString())
                .contains("--cluster-members=file:", "--users=", "--cluster-ca=")
                .doesNotContain("--insecure");
        assertThat(secured.get("volumes").findValuesAsText("secretName"))
                .containsExactlyInAnyOrder("roster-users", "roster-tls");
        assertThat(secured.at("/containers/0/lifecycle/preStop/exec/command")).hasToString("[\"sleep\",\"10\"]");
        assertThat(secured.path("terminationGracePeriodSeconds").asInt()).isEqualTo(30);

        JsonNode trial = pod(" --set insecure=true,replicas=5,settings.dns-port=8053");
        assertThat(trial.at("/containers/0/args").toString())
                .contains("--insecure", "--dns-port=8053")
                .doesNotContain("--users");
        assertThat(trial.at("/containers/0/readinessProbe/httpGet/scheme").asText())
                .isEqualTo("HTTP");
        assertThat(trial.findValuesAsText("secretName")).isEmpty();
        assertThat(helm("template registry" + CHART + " --set replicas=5").succeeded())
                .contains("registry-4.registry-members:7848");

        assertThat(helm("template registry" + CHART + " --set replicas=10").output())
                .contains("expected: 1 to 9");
    }

    @Test
    void theServicesOfTheExampleFindEachOther() throws Exception {
        Path example = Packages.FOLDER.resolve("example");
        JsonNode services =
                yaml(Files.readString(example.resolve("compose.yaml"))).get(0).get("services");
        try (RosterProcess server = RosterProcess.start("--startup-grace=0")) {
            String start = "export PATH=$JAVA_HOME/bin:$PATH ROSTER_SERVER=127.0.0.1:" + server.port() + "; exec ";
            try (ExternalProgram shop = ExternalProgram.start(Packages.shell(
                            example, start + services.at("/shop/command").asText()));
                    ExternalProgram orders = ExternalProgram.start(Packages.shell(
                            example, start + services.at("/orders/command").asText()))) {
                await().atMost(Timeouts.PROCESS).until(() -> orders.hasPrinted(line -> line.startsWith("registered ")));
                await().atMost(Timeouts.PROCESS).until(() -> shop.hasPrinted(line -> line.endsWith(" has answered")));
            }
        }
    }
}
