// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.settings.Setting;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tools that read a drained instance, change one field and write all fields back. Each test has its own namespace. */
class DrainedInstanceApiTest {

    private static final String INSTANCE = "/v1/ns/instance";
    private static final String METADATA =
            "roster.check=none,preserved.heart.beat.timeout=3600000," + "preserved.ip.delete.timeout=3600000";

    private static HttpServer server;

    private final String namespace = UUID.randomUUID().toString();
    private final String service = "{'namespace':'" + namespace + "','name':'s'}";
    private final String ofHost = "'selector':{'scoped':{'ip':'127.0.0.2','scope':{'namespace':'" + namespace + "'}}}";
    private final String ofInstance =
            "'selector':{'instance':{'service':" + service + ",'key':{'ip':'127.0.0.2','port':1}}}";

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = HttpServer.start(Map.of(Setting.DURABLE, true, Setting.DATA_DIR, folder, Setting.SHUTDOWN_GRACE, 0));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /v1/ns/instance, true",
        "PUT, /v1/ns/instance, false",
        "PATCH, /v1/ns/instance, true",
        "POST, /v1/ns/instance, false",
        "PUT, /v2/ns/instance, true",
        "PATCH, /v2/ns/instance, false",
        "POST, /v2/ns/instance, false",
        "PUT, /v3/admin/ns/instance, true",
        "PUT, /v3/admin/ns/instance/partial, true",
        "POST, /v3/admin/ns/instance, false",
        "POST, /v3/client/ns/instance, false"
    })
    void anInstanceThatIsWrittenBackReturnsWithUndrain(String method, String path, boolean isEphemeral) {
        String kind = "ephemeral=" + isEphemeral;
        register(kind);

        call("Drains/Drain", ofHost + ",'force':true");
        nacos(method, path, kind + "&weight=3&enabled=" + read().get("enabled") + metadata(METADATA));
        assertThat(listed()).isEmpty();
        call("Drains/Undrain", ofHost);
        assertThat(listed().at("/0/weight").asDouble()).isEqualTo(3);

        drainInstance(true);
        nacos(method, path, kind + "&enabled=true&weight=" + read().get("weight") + metadata(METADATA + ",v=2"));
        assertThat(listed().at("/0/weight").asDouble(-1)).isZero();
        call("Drains/Undrain", ofInstance);
        assertThat(listed().at("/0/weight").asDouble()).isEqualTo(3);
        assertThat(listed().at("/0/metadata/v").asText()).isEqualTo("2");
    }

    @Test
    void aHeldDrainCountsForAnInstanceThatHasRegisteredLater() {
        call("Drains/Drain", ofHost + ",'hold':true");
        register("");
        nacos("PUT", INSTANCE, "enable=false&weight=3");
        call("Drains/Undrain", ofHost);
        assertThat(listed()).hasSize(1);
    }

    @Test
    void theApplicationMayRestartBetweenTheReadAndTheWrite() {
        register("");
        drainInstance(false);
        nacos("DELETE", INSTANCE, "");
        nacos("PUT", INSTANCE, "enabled=false&weight=3");
        register("");
        assertThat(listed()).isEmpty();
        call("Drains/Undrain", ofInstance);
        assertThat(listed().at("/0/weight").asDouble()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "PATCH", "POST"})
    void aRequestThatOnlyDisablesTheInstanceOutlastsTheDrain(String method) {
        register("ephemeral=false");
        drainInstance(false);
        nacos(method, INSTANCE, "ephemeral=false&enabled=false");
        call("Drains/Undrain", ofInstance);
        assertThat(listed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "POST"})
    void anInstanceThatWasDisabledBeforeItsDrainStaysDisabled(String method) {
        register("ephemeral=false");
        nacos(method, INSTANCE, "ephemeral=false&enabled=false&weight=2");
        drainInstance(false);
        nacos(method, INSTANCE, "ephemeral=false&enabled=false&weight=3");
        call("Drains/Undrain", ofInstance);
        assertThat(listed()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, enabled=false&weight=0, false, 2", "false, enabled=false&weight=0, true, 0"})
    void aValueThatTheDrainDoesNotSetIsStored(boolean keepsListed, String values, boolean isEnabled, double weight) {
        register("");
        drainInstance(keepsListed);
        nacos("PUT", INSTANCE, values);
        call("Drains/Undrain", ofInstance);
        assertThat(read().get("enabled").asBoolean()).isEqualTo(isEnabled);
        assertThat(read().get("weight").asDouble()).isEqualTo(weight);
    }

    @Test
    void anApplicationCanDisableItselfWhileItIsDrained() {
        register("");
        drainInstance(false);
        register("enabled=false");
        call("Drains/Undrain", ofInstance);
        assertThat(listed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOverrideFromListOverridesIsKnownByItsMark(boolean hasMark) {
        register("");
        call("Drains/Drain", ofHost + ",'force':true");
        JsonNode shown = call("Operator/ListOverrides", "'service':" + service).at("/overrides/0");
        call(
                "Operator/SetOverride",
                "'service':" + service + ",'instance':" + shown.get("instance") + ",'weight':3,'enabled':"
                        + shown.get("enabled") + (hasMark ? ",'metadata':" + shown.get("metadata") : ""));
        call("Drains/Undrain", ofHost);
        assertThat(read().get("enabled").asBoolean()).isEqualTo(hasMark);
        assertThat(read().get("weight").asDouble()).isEqualTo(3);
    }

    private void register(String values) {
        nacos("POST", INSTANCE, values + "&weight=2" + metadata(METADATA));
    }

    private void drainInstance(boolean keepsListed) {
        call(
                "Operator/Drain",
                "'service':" + service + ",'instance':{'ip':'127.0.0.2','port':1},'keepListed':" + keepsListed);
    }

    private static String metadata(String entries) {
        return "&metadata=" + URLEncoder.encode(entries, UTF_8);
    }

    private JsonNode read() {
        return nacos("GET", INSTANCE, "").json();
    }

    private JsonNode listed() {
        return server.hosts("s&namespaceId=" + namespace);
    }

    private HttpServer.Answer nacos(String method, String path, String values) {
        String query = "?serviceName=s&ip=127.0.0.2&port=1&namespaceId=" + namespace + '&' + values;
        return successful(server.call(method, path + query, ""));
    }

    private static JsonNode call(String method, String fields) {
        return successful(server.json("POST", "/roster.v1." + method, '{' + fields.replace('\'', '"') + '}'))
                .json();
    }

    private static HttpServer.Answer successful(HttpServer.Answer response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }
}
