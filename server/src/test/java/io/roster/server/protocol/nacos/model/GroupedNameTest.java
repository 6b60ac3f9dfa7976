// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Property;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupedNameTest {

    /** A Nacos client keeps each list under {@code group@@name} or {@code group@@name@@clusters}. */
    @Test
    void twoServicesNeverShareAKeyInTheCacheOfAClient() {
        NacosDecoder decoder = new NacosDecoder(Limits.DEFAULT);
        Map<String, ServiceName> cache = new HashMap<>();
        Property.check(5_000, values -> {
            String cluster = values.text("aa@", 0, 2);
            ServiceName service;
            String key;
            try {
                service = Limits.DEFAULT.service("", values.text("aa@", 1, 2), values.text("aaA@@,", 1, 4));
                key = GroupedName.of(service) + (cluster.isEmpty() ? "" : "@@" + decoder.cluster(cluster));
            } catch (RegistryException invalid) {
                values.count("valid", false, 10);
                return;
            }
            values.count("valid", true, 10);
            assertThat(cache.computeIfAbsent(key, first -> service)).isEqualTo(service);
            assertThat(decoder.service("", "", GroupedName.of(service))).isEqualTo(service);
        });
    }
}
