// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of an override touches only what it names. Each test has a service of its own, with one instance. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("server")
class OverridesBesideDrainsTest {

    private static final List<String> DRAINS = List.of("", "--keep-listed", "--hold", "--keep-listed --hold");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Site site;
    private int services;
    private String service = "";

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        site = new Site(folder, Map.of());
    }

    @BeforeEach
    void register() {
        service = "s" + ++services;
        site.register(service, 1);
    }

    @AfterAll
    void stop() {
        site.close();
    }

    Stream<Arguments> changesOfDrainedInstances() {
        return DRAINS.stream()
                .flatMap(drain -> Stream.of(
                        Arguments.of(drain, "override --weight 3", 3, "a"),
                        Arguments.of(drain, "override --metadata b=2", 2, "a b"),
                        Arguments.of(drain, "override --remove", 1, ""),
                        Arguments.of(drain, "PUT v1/ns/instance weight=3", 3, "a"),
                        Arguments.of(drain, "PUT v2/ns/instance metadata=b%3D2", 2, "b"),
                        Arguments.of(drain, "PUT v3/admin/ns/instance weight=3", 3, "a"),
                        Arguments.of(drain, "PUT v1/ns/instance ephemeral=true", 2, "a"),
                        Arguments.of(drain, "PATCH v1/ns/instance weight=3", 3, "a"),
                        Arguments.of(drain, "PUT v3/admin/ns/instance/partial weight=3", 3, "a"),
                        Arguments.of(drain, "PUT v1/ns/instance/metadata/batch metadata=b%3D2", 2, "a b"),
                        Arguments.of(drain, "DELETE v1/ns/instance/override ephemeral=true", 1, "")));
    }

    @ParameterizedTest
    @MethodSource("changesOfDrainedInstances")
    void aChangeLeavesTheDrainAndAppliesAfterIt(String drain, String change, double weight, String keys)
            throws Exception {
        send("override --weight 2 --metadata a=1");
        send("drain " + drain);

        send(change);
        assertThat(getsCalls()).isFalse();

        send("undrain");
        Instance listed = site.list(service).get(0);
        assertThat(listed.getWeight()).isEqualTo(weight);
        assertThat(listed.getMetadataMap().keySet().stream()
                        .filter(key -> key.length() == 1)
                        .sorted())
                .containsExactly(keys.isEmpty() ? new String[0] : keys.split(" ", -1));
        assertThatTheApplicationCanDisableItself();
    }

    @ParameterizedTest
    @CsvSource({
        "'', override --enabled true",
        "'', PUT v1/ns/instance enabled=true",
        "'', PATCH v2/ns/instance enabled=true",
        "--keep-listed, override --enabled true",
        "--keep-listed, PUT v3/admin/ns/instance enabled=true"
    })
    void enablingEndsADrainAndLeavesTheDecisionToTheApplication(String drain, String enable) throws Exception {
        send("override --weight 2 --enabled false");
        send("drain " + drain);

        send(enable);

        assertThat(site.list(service)).extracting(Instance::getWeight).containsExactly(2.0);
        assertThatTheApplicationCanDisableItself();
    }

    @Test
    void enablingNeitherEndsNorOutlastsAHeldDrain() throws Exception {
        send("drain --hold");

        assertThat(send("override --enabled true"))
                .contains("stays drained: instance", "Not enabled")
                .doesNotContain("Overridden");
        assertThat(getsCalls()).isFalse();

        send("undrain");
        assertThat(overrides()).isEmpty();
    }

    @Test
    void aRegistrationWithoutAClusterUpdatesTheDrainedInstance() {
        String instance = service + " 127.0.0.9:2";
        DrainTest.run(site, 0, "register " + instance + " --cluster east");
        DrainTest.run(site, 0, "drain " + instance + " --hold");

        assertThat(DrainTest.run(site, 0, "register " + instance + " --weight 2"))
                .contains("Updated");

        assertThat(site.ports(service)).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "deregister", "register", "override --weight 2"})
    void anAddressInTwoClustersIsAmbiguousAlsoIfOneIsTheDefault(String command) {
        site.register(service, Site.instance(1).setCluster("east").setEphemeral(false));

        assertThat(DrainTest.run(site, 1, command + ' ' + service + " 127.0.0.9:1"))
                .contains("DEFAULT", "east", "Choose one with --cluster");

        assertThat(site.list(service)).extracting(Instance::getWeight).containsExactly(1.0, 1.0);
    }

    @Test
    void aDrainIsNoOverrideToRemove() throws Exception {
        send("drain");
        assertThat(DrainTest.run(site, 1, "override " + service + " 127.0.0.9:1 --remove"))
                .contains("use roster undrain");
        assertThat(getsCalls()).isFalse();
    }

    @Test
    void aNacosUpdateOfAnInstanceThatIsNotDrainedHasTheDefaultsOfNacos() throws Exception {
        send("override --weight 2 --enabled false");
        send("PUT v1/ns/instance metadata=b%3D2");
        assertThat(site.list(service)).extracting(Instance::getWeight).containsExactly(1.0);
    }

    @Test
    void metadataIsAddedAlsoBeforeTheInstanceRegisters() {
        DrainTest.run(site, 0, "override " + service + " 127.0.0.9:2 --metadata a=1");
        DrainTest.run(site, 0, "override " + service + " 127.0.0.9:2 --metadata b=2");
        assertThat(overrides().get(0).getMetadataMap()).isEqualTo(Map.of("a", "1", "b", "2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEditConflictsOnlyWithAChangeThatItWouldUndo(boolean isDrained) throws Exception {
        send("override --weight 5 --enabled false --metadata a=1");
        if (isDrained) {
            send("drain --keep-listed");
        }
        List<InstanceOverride> theirs = overrides();

        for (String edit : List.of("'weight':3", "'clearEnabled':true", "'addedMetadata':{'a':'2'}")) {
            assertThat(call(1, "SetOverride", edit + ",'expected':{}")).contains("enabled=false metadata.a=1 weight=5");
        }
        assertThat(call(1, "RemoveOverride", "'expected':{'weight':5}")).contains("changed the override");
        assertThat(overrides()).isEqualTo(theirs);

        call(0, "SetOverride", "'addedMetadata':{'b':'2'},'expected':{}");
        call(0, "SetOverride", "'clearEnabled':true,'expected':{'enabled':false}");
        call(0, "RemoveOverride", "'expected':{'weight':5,'metadata':{'a':'1','b':'2'}}");
        assertThat(getsCalls()).isEqualTo(!isDrained);
    }

    private void assertThatTheApplicationCanDisableItself() {
        site.register(service, Site.instance(1).setEnabled(false));
        assertThat(getsCalls()).isFalse();
    }

    private boolean getsCalls() {
        return site.list(service).stream().anyMatch(each -> each.getWeight() > 0);
    }

    private List<InstanceOverride> overrides() {
        return site.operator()
                .listOverrides(ListOverridesRequest.newBuilder()
                        .setService(Site.service(service))
                        .build())
                .getOverridesList();
    }

    private String call(int exitCode, String method, String fields) {
        String request =
                "{'service':{'name':'%s'},'instance':{'ip':'127.0.0.9','port':1},%s}".formatted(service, fields);
        return DrainTest.run(site, exitCode, "call " + method + ' ' + request.replace('\'', '"'));
    }

    /** Runs a command for the instance, or sends a Nacos request: its method, path and values. */
    private String send(String line) throws IOException, InterruptedException {
        if (Character.isLowerCase(line.charAt(0))) {
            return DrainTest.run(site, 0, line + ' ' + service + " 127.0.0.9:1");
        }
        String[] words = line.split(" ", -1);
        URI uri = URI.create("http://127.0.0.1:%d/nacos/%s?serviceName=%s&ip=127.0.0.9&port=1&%s"
                .formatted(site.port(), words[1], service, words[2]));
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri)
                        .method(words[0], HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
