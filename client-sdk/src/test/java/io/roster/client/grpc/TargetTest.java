// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.client.ServiceName;
import io.roster.client.View;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which services the targets of gRPC channels ask for. */
class TargetTest {

    private static Target of(String text) {
        return Target.of(URI.create(text));
    }

    @Test
    void aNameAloneMeansTheHealthyInstancesOfTheDefaultGroup() {
        assertThat(of("roster:///orders")).isEqualTo(new Target(ServiceName.of("orders"), View.healthy(), ""));
        assertThat(of("roster:/orders")).isEqualTo(of("roster:///orders"));
    }

    @Test
    void theParametersSelectMore() {
        assertThat(of("roster:///com.x%3AOrders?group=east&namespace=shop&cluster=a,b&prefer=a%26b&healthy=false"))
                .isEqualTo(new Target(
                        ServiceName.of("shop", "east", "com.x:Orders"), new View(List.of("a", "b"), false), "a&b"));
    }

    @Test
    void metadataIsRequiredOrPreferred() {
        assertThat(of("roster:///orders?metadata.version=v2+b1&metadata.a%20b.c=d%26")
                        .view())
                .isEqualTo(View.healthy().withMetadata(Map.of("version", "v2+b1", "a b.c", "d&")));
        assertThat(of("roster:///orders?cluster=a&prefer-metadata.version=v2").view())
                .isEqualTo(new View(List.of("a"), true).withPreferredMetadata(Map.of("version", "v2")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "roster:/// (expected:",
                "roster:orders (expected:",
                "roster://host/orders (expected:",
                "roster:///orders/more (expected:",
                "roster:///orders?group group",
                "roster:///orders?groups=east groups=east",
                "roster:///orders?metadata.=v2 metadata.=v2",
                "roster:///orders?metadata.a=1&prefer-metadata.b=2 either",
                "roster:///orders?metadata.a=1&metadata.a=2 metadata.a=2",
                "roster:///orders?healthy=yes healthy=yes"
            })
    void aMalformedTargetNamesTheFaultAndWhatIsExpected(String target, String fault) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> of(target))
                .withMessageContaining(fault)
                .withMessageContaining("expected: ");
    }

    @Test
    void anyTextIsReadOrRejected() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        String characters = "/:?&=%25,;#@ab\u00e9";
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder("roster:");
            random.ints(random.nextInt(20), 0, characters.length())
                    .forEach(index -> text.append(characters.charAt(index)));
            try {
                assertThat(Target.of(new URI(text.toString())).service().name())
                        .as("seed %d: %s", seed, text)
                        .isNotEmpty();
            } catch (URISyntaxException | IllegalArgumentException expected) {
                // gRPC does not pass on a URI with a syntax error.
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }
}
