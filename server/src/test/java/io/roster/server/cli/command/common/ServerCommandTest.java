// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.roster.proto.v1.ClientSummary;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands print of the texts of clients. */
class ServerCommandTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jsonHasTheTextsOfClientsWithoutControllingTheTerminal(boolean isOneLine)
            throws InvalidProtocolBufferException {
        ClientSummary client = ClientSummary.newBuilder()
                .setApp("\u009b2J\u001b[2J\u202egro\u00df\ud83d\ude00\udb40\udc01\u007f")
                .build();
        String json = ServerCommand.json(client, isOneLine);
        assertThat(json).contains("gro\u00df\ud83d\ude00");
        assertThat(json.codePoints())
                .noneMatch(each -> each != '\n' && Character.isISOControl(each))
                .noneMatch(each -> Character.getType(each) == Character.FORMAT);
        ClientSummary.Builder read = ClientSummary.newBuilder();
        JsonFormat.parser().merge(json, read);
        assertThat(read.build()).isEqualTo(client);
    }
}
