// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.client.ClientCommands;
import io.roster.server.settings.Setting;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class HelpTest {

    @Test
    void oneScreenNamesEveryCommand() {
        assertThat(Help.COMMANDS.lines()).hasSizeLessThan(30).allMatch(line -> line.length() <= 100);
        for (String name : ClientCommands.names()) {
            assertThat(Help.COMMANDS)
                    .containsPattern("\\b"
                            + name.replaceFirst("^move .*", "move")
                                    .replace("rollout stop", "rollout abort")
                                    .replace("rollout finish", "rollout promote")
                                    .replace(" ", " [a-z|-]*")
                            + "\\b");
        }
    }

    @Test
    void everyCommandHasItsOwnHelp() {
        for (String name : ClientCommands.names()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            assertThat(new Commands(out, out).run(List.of(("help " + name).split(" ", -1))))
                    .isZero();
            assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("Usage: roster " + name);
        }
    }

    @Test
    void theServerShowsItsCommonOptionsFirstAndAllOnRequest() {
        assertThat(Help.ofServer(false).lines().filter(line -> line.startsWith("  --")))
                .hasSize(25);
        assertThat(Help.ofServer(true).lines().filter(line -> line.startsWith("  --")))
                .hasSameSizeAs(Setting.values());
    }
}
