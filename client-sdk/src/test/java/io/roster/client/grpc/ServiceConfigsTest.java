// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.NameResolver.ConfigOrError;
import io.grpc.NameResolver.ServiceConfigParser;
import io.grpc.Status;
import io.roster.client.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which service configuration a channel gets from the metadata of its instances. */
class ServiceConfigsTest {

    private static final Object WEIGHTED = List.of(Map.of("roster_weighted", Map.of()));

    private String preferredCluster = "";

    private final List<Map<String, ?>> parsed = new ArrayList<>();

    /** Accepts every configuration that has no field {@code bad}, and returns it as it is. */
    private final ServiceConfigs configs = new ServiceConfigs(new ServiceConfigParser() {
        @Override
        public ConfigOrError parseServiceConfig(Map<String, ?> raw) {
            parsed.add(raw);
            return raw.containsKey("bad")
                    ? ConfigOrError.fromError(Status.UNKNOWN.withDescription("bad is unknown"))
                    : ConfigOrError.fromConfig(raw);
        }
    });

    private Object of(String... texts) {
        return configs.of(
                        List.of(texts).stream()
                                .map(text -> Instance.builder("10.0.0.1", 80)
                                        .metadata(text.isEmpty() ? Map.of() : Map.of("grpc.service-config", text))
                                        .build())
                                .toList(),
                        preferredCluster)
                .getConfig();
    }

    @Test
    void withoutAConfigurationTheWeightsAreUsed() {
        assertThat(of("")).isEqualTo(Map.of("loadBalancingConfig", WEIGHTED));
        assertThat(of()).isEqualTo(Map.of("loadBalancingConfig", WEIGHTED));
        assertThat(parsed).as("parsed once").hasSize(1);
    }

    @Test
    void theFirstConfigurationIsUsed() {
        assertThat(of("", "{\"a\": \"b\"}", "{\"c\": \"d\"}"))
                .isEqualTo(Map.of("a", "b", "loadBalancingConfig", WEIGHTED));
    }

    @Test
    void aPolicyOfTheConfigurationIsKept() {
        assertThat(of("{\"loadBalancingPolicy\": \"pick_first\"}"))
                .isEqualTo(Map.of("loadBalancingPolicy", "pick_first"));
    }

    @Test
    void aPreferredClusterOverridesThePolicyOfTheConfiguration() {
        preferredCluster = "east";

        assertThat(of("{\"loadBalancingPolicy\": \"round_robin\", \"a\": \"b\"}"))
                .isEqualTo(Map.of("a", "b", "loadBalancingConfig", WEIGHTED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "[]", "7", "\"text\"", "null", "{\"bad\": 1}", "{\"a\": 1, \"a\": 2}"})
    void anInvalidConfigurationIsNotUsed(String text) {
        assertThat(of(text)).isEqualTo(Map.of("loadBalancingConfig", WEIGHTED));
    }
}
