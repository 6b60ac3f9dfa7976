// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Nacos client has one registration per service. The end of its connection removes all of them. */
class RegistrationTest {

    @AutoClose
    private final NacosWireServer server = new NacosWireServer();

    private final NacosWireServer.Client client = server.client();

    @Test
    void anAcknowledgedRegistrationIsVisible() {
        assertThat(client.register("orders", "10.0.0.1"))
                .isEqualTo("InstanceResponse {\"resultCode\":200,\"errorCode\":0,\"type\":\"registerInstance\","
                        + "\"success\":true}");
        assertThat(addresses()).containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"20000, 10000.0", "-1, 0.0"})
    void aWeightBeyondTheLimitsBecomesTheLimit(String sent, String listed) {
        client.ask(
                "InstanceRequest",
                "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.0.0.1\",\"weight\":"
                        + sent + "}}");

        assertThat(client.subscribe("orders", "")).contains("\"weight\":" + listed);
    }

    @Test
    void aRegistrationReplacesTheEarlierOneOfTheClient() {
        client.register("orders", "10.0.0.1");
        client.register("orders", "10.0.0.2");
        assertThat(addresses()).containsExactly("10.0.0.2");
        batch("10.0.0.3", "10.0.0.4");
        assertThat(addresses()).containsExactly("10.0.0.3", "10.0.0.4");
        client.register("orders", "10.0.0.5");
        assertThat(addresses()).containsExactly("10.0.0.5");
        batch();
        assertThat(addresses()).isEmpty();
    }

    @Test
    void aDeregistrationIgnoresTheAddressAndAlwaysSucceeds() {
        client.register("orders", "10.0.0.1");
        for (int i = 0; i < 2; i++) {
            assertThat(
                            client.ask(
                                    "InstanceRequest",
                                    "{\"serviceName\":\"orders\",\"type\":\"deregisterInstance\",\"instance\":{\"ip\":\"other\"}}"))
                    .contains("\"resultCode\":200", "\"type\":\"deregisterInstance\"");
        }
        assertThat(addresses()).isEmpty();
    }

    @Test
    void theEndOfAConnectionRemovesOnlyItsOwnRegistrations() {
        client.register("orders", "10.0.0.1");
        NacosWireServer.Client reconnected = server.client();
        reconnected.register("orders", "10.0.0.1");
        client.stream.breaks();
        server.loops.settle();
        assertThat(addresses()).containsExactly("10.0.0.1");
        assertThat(client.ask("HealthCheckRequest", "{}")).contains("\"errorCode\":301");
        client.disconnect();
        assertThat(addresses()).containsExactly("10.0.0.1");
        reconnected.stream.breaks();
        server.loops.settle();
        assertThat(addresses()).isEmpty();
        assertThat(server.clients.count()).isZero();
    }

    @Test
    void serviceNamesArePagedInOrderWithTheirTotalCount() {
        for (String name : List.of("c", "a", "b")) {
            client.register(name, "10.0.0.1");
        }
        client.register("other@@d", "10.0.0.1");
        assertThat(names(1, 2)).contains("\"count\":3,\"serviceNames\":[\"a\",\"b\"]");
        assertThat(names(2, 2)).contains("\"count\":3,\"serviceNames\":[\"c\"]");
        assertThat(names(3, 2)).contains("\"count\":3,\"serviceNames\":[]");
        assertThat(names(1, 0)).contains("\"count\":3,\"serviceNames\":[]");
        assertThat(names(0, 2)).as("page 0 is the first page").isEqualTo(names(1, 2));
        assertThat(names(1, Integer.MAX_VALUE)).contains("\"count\":3,\"serviceNames\":[\"a\",\"b\",\"c\"]");
        assertThat(names(Integer.MAX_VALUE, Integer.MAX_VALUE)).contains("\"count\":3,\"serviceNames\":[]");
    }

    @Test
    void aListOfServicesWithALabelSelectorIsRejected() {
        String request = "{\"pageSize\":1,\"selector\":\"{\\\"type\\\":\\\"%s\\\"}\"}";
        assertThat(client.ask("ServiceListRequest", request.formatted("label"))).contains("applies no selectors");
        assertThat(client.ask("ServiceListRequest", request.formatted("none"))).contains("\"resultCode\":200");
    }

    private String names(int page, int size) {
        return client.ask("ServiceListRequest", "{\"pageNo\":" + page + ",\"pageSize\":" + size + "}");
    }

    private void batch(String... ips) {
        String instances = String.join(
                ",", List.of(ips).stream().map(ip -> "{\"ip\":\"" + ip + "\"}").toList());
        assertThat(client.ask(
                        "BatchInstanceRequest",
                        "{\"serviceName\":\"orders\",\"type\":\"batchRegisterInstance\",\"instances\":[" + instances
                                + "]}"))
                .startsWith("BatchInstanceResponse {\"resultCode\":200");
    }

    private List<String> addresses() {
        return server.registry.snapshot(new ServiceName("public", "DEFAULT_GROUP", "orders")).all().instances().stream()
                .map(Instance::key)
                .map(key -> key.ip())
                .toList();
    }
}
