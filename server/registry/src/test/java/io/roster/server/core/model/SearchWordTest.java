// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchWordTest {

    @ParameterizedTest
    @CsvSource({
        "10.0.0.17,true",
        "10.0.0.1,false",
        "10.0.,true",
        "10.0.0.17:8080,true",
        "10.0.0.17:80,false",
        ":8080,true",
        "8080,true",
        "808,false",
        "ILLIN,true",
        "zone=eu,true",
        "zone=us,false",
        "west,true",
        "rack=,false"
    })
    void aWordMatchesTheAddressTheApplicationOrTheMetadata(String word, boolean isFound) {
        Instance instance =
                new Instance(new InstanceKey("10.0.0.17", 8080, "DEFAULT"), 1, true, true, Map.of("zone", "eu-west"));

        assertThat(new SearchWord(word).matches(instance, "billing")).isEqualTo(isFound);
    }
}
