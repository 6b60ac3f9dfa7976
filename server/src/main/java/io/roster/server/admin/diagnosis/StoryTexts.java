// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.WhyResponse;
import io.roster.proto.v1.WhyResponseOrBuilder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.text.Sentence;

/** Reads and writes the sentences of a {@link WhyResponse}, each in both of its fields. Stateless; thread: any. */
final class StoryTexts {
    private StoryTexts() {}

    static Sentence textOf(WhyResponseOrBuilder story) {
        return Sentences.decode(story.getText(), story.getCodedText());
    }

    static WhyResponse.Builder withText(WhyResponse.Builder story, Sentence text) {
        return story.setText(text.text()).setCodedText(Sentences.encode(text));
    }

    static Sentence faultOf(WhyResponseOrBuilder story) {
        return Sentences.decode(story.getFault(), story.getCodedFault());
    }

    static void setFault(WhyResponse.Builder story, Sentence fault) {
        if (!fault.isEmpty()) {
            story.setFault(fault.text()).setCodedFault(Sentences.encode(fault));
        }
    }

    static WhyResponse.Step stepAt(long atMs, Sentence text) {
        return WhyResponse.Step.newBuilder()
                .setAtMs(atMs)
                .setText(text.text())
                .setCodedText(Sentences.encode(text))
                .build();
    }
}
