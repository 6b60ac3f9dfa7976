// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InstanceTest {

    @ParameterizedTest
    @CsvSource({"10.0.0.7, 10.0.0.7:80", "orders.shop, orders.shop:80", "::1, [::1]:80", "[fd00::7], [fd00::7]:80"})
    void theAddressFitsIntoAUrl(String ip, String expected) {
        String address = Instance.of(ip, 80).address();

        assertThat(address).isEqualTo(expected);
        assertThat(URI.create("http://" + address).getPort()).isEqualTo(80);
    }

    @Test
    void aBuilderStartsWithAllValues() {
        Instance instance = new Instance("10.0.0.7", 80, "east", 3, false, false, false, Map.of("a", "b"));

        assertThat(instance.toBuilder().build()).isEqualTo(instance);
        assertThat(instance.toBuilder().metadata("c", "d").build().metadata()).containsOnlyKeys("a", "c");
    }
}
