// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntegerWeightsTest {

    @ParameterizedTest
    @CsvSource({
        "1 0.2, 5 1",
        "1 0.5, 10 5",
        "0.5, 5",
        "1.5 1 0, 15 10 0",
        "1 0.01, 100 1",
        "0.333 0.667, 33 67",
        "10000 0.5, 100000 5",
        "100.4 200, 100 200",
        "1 0.00001, 10000 1"
    })
    void theProportionsStay(String given, String expected) {
        List<Instance> instances = Stream.of(given.split(" ", -1))
                .map(weight -> Instance.of("127.0.0.1", 1).withWeight(Double.parseDouble(weight)))
                .toList();

        int factor = IntegerWeights.factorFor(instances);

        assertThat(instances)
                .map(each ->
                        Long.toString((long) IntegerWeights.scaled(each, factor).weight()))
                .containsExactly(expected.split(" ", -1));
    }
}
