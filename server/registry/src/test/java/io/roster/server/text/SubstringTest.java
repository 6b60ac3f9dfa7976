// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class SubstringTest {

    @Test
    void findsWhatTheJdkFinds() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String text = word(random, 60);
            String wanted = word(random, 14);
            int from = random.nextInt(text.length() + 1);

            assertThat(new Substring(wanted).indexIn(text, from))
                    .as("%s in %s from %d", wanted, text, from)
                    .isEqualTo(text.indexOf(wanted, from));
        }
    }

    @Test
    void countsOccurrencesThatDoNotOverlap() {
        assertThat(new Substring("aa").countIn("aaaaabaa")).isEqualTo(3);
        assertThat(new Substring("").countIn("a")).isZero();
    }

    /** Mostly one letter, so that long matches begin and fail. */
    private static String word(Random random, int maxLength) {
        StringBuilder word = new StringBuilder();
        for (int left = random.nextInt(maxLength); left > 0; left--) {
            word.append(random.nextInt(5) == 0 ? 'b' : 'a');
        }
        return word.toString();
    }
}
