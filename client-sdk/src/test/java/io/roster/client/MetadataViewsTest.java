// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.subscription.LocalView;
import io.roster.proto.v1.ClientMessage.BodyCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class MetadataViewsTest {

    private static final Map<String, String> V2 = Map.of("version", "v2");
    private static final Instance STABLE = Instance.of("10.0.0.1", 80);
    private static final Instance CANARY =
            Instance.builder("10.0.0.2", 80).metadata(V2).build();

    @AutoClose
    private final TestNetwork network = new TestNetwork();

    private final FakeServer server = network.server("a:1");

    @Test
    void aServerThatWouldIgnoreTheMetadataIsNotAsked() {
        server.list("orders", 1, STABLE, CANARY);
        RosterClient client = network.client("a:1");
        ServiceName orders = ServiceName.of("orders");

        assertThat(List.of(
                        client.selectOneHealthyInstanceAsync(orders, View.metadata(V2)),
                        client.subscribeAsync(orders, View.preferMetadata(V2), event -> {})))
                .allSatisfy(call -> assertThat(network.failure(call))
                        .hasMessageContaining("a:1 cannot select instances by metadata; upgrade it to 0.10"));
        assertThat(Stream.of(BodyCase.QUERY, BodyCase.SUBSCRIBE, BodyCase.UNSUBSCRIBE))
                .allSatisfy(kind -> assertThat(server.stream().received(kind)).isEmpty());
    }

    @Test
    void theClientPrefersAsTheServerDoes() {
        Instance idle = CANARY.toBuilder().weight(0).build();

        assertThat(LocalView.matching(List.of(STABLE, CANARY), View.preferMetadata(V2)))
                .containsExactly(CANARY);
        assertThat(LocalView.matching(List.of(STABLE, idle), View.preferMetadata(V2)))
                .containsExactly(STABLE, idle);
        assertThat(LocalView.matching(List.of(STABLE, idle), View.metadata(V2))).containsExactly(idle);
    }

    @Test
    void aPreferenceCannotReplaceARequirement() {
        assertThatIllegalStateException()
                .isThrownBy(() -> View.metadata(V2).withPreferredMetadata(Map.of("lane", "a")));
    }

    @Test
    void eachViewHasItsOwnEntryInTheLocalCache() {
        assertThat(Stream.of(
                                View.ALL,
                                View.metadata(V2),
                                View.preferMetadata(V2),
                                View.metadata(Map.of("versio", "nv2")),
                                View.metadata(Map.of("version", "v1")))
                        .map(view -> CacheKey.instances(ServiceName.of("orders"), view)
                                .variant()))
                .doesNotHaveDuplicates()
                .startsWith("DEFAULT_GROUP []false");
    }
}
