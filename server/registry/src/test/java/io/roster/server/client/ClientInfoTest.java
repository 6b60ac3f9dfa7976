// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientInfoTest {

    @Test
    void textsThatClientsSendAboutThemselvesAreCut() {
        String endless = "x".repeat(1 << 16);
        Map<String, String> labels =
                IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> i + endless, i -> endless));

        ClientInfo info = new ClientInfo("http", "10.0.0.1:80", endless, "a\nb", labels, 0);

        assertThat(info.app()).hasSize(300);
        assertThat(info.sdk()).isEqualTo("a?b");
        assertThat(info.labels()).hasSizeLessThanOrEqualTo(32);
        assertThat(info.labels().entrySet())
                .allMatch(label ->
                        label.getKey().length() == 300 && label.getValue().length() == 300);
    }

    @Test
    void aCutTextIsStillUnicode() {
        ClientInfo info = new ClientInfo("http", "10.0.0.1:80", "x" + "\ud83d\ude00".repeat(400), "", Map.of(), 0);

        assertThat(info.app().codePoints().count()).isEqualTo(300);
        assertThat(info.app()).endsWith("\ud83d\ude00");
    }
}
