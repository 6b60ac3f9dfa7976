// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.CodedText;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.WhyResponse;
import org.junit.jupiter.api.Test;

class CodedFieldsTest {

    @Test
    void commandsPrintOnlyTheEnglishText() {
        CodedText coded = CodedText.newBuilder().setCode("LISTED").build();
        WhyResponse.Builder story = WhyResponse.newBuilder().setText("listed").setCodedText(coded);
        story.addChangesBuilder().setText("changed").setCodedText(coded);

        assertThat(ServerCommand.json(story, true))
                .isEqualTo("{\"text\":\"listed\",\"changes\":[{\"text\":\"changed\"}]}");
    }

    @Test
    void mapsAndExplicitDefaultsStay() {
        Instance instance = Instance.newBuilder()
                .setWeight(0)
                .putMetadata("codedText", "")
                .putMetadata("a", "b")
                .build();

        assertThat(ServerCommand.json(instance, true))
                .isEqualTo("{\"weight\":0.0,\"metadata\":{\"codedText\":\"\",\"a\":\"b\"}}");
    }
}
