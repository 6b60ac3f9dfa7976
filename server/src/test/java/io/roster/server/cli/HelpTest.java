// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.client.ClientCommands;
import io.roster.server.settings.Setting;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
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
        List<String> all = Stream.of(Setting.values()).map(Setting::key).toList();
        List<String> common = Stream.of(Setting.values())
                .filter(Setting::isCommon)
                .map(Setting::key)
                .toList();

        assertThat(options(Help.ofServer(false)))
                .containsExactlyInAnyOrderElementsOf(common)
                .contains("port", "data-dir")
                .hasSizeLessThan(all.size() / 2);
        assertThat(Help.ofServer(false)).contains("--help=all");
        assertThat(options(Help.ofServer(true))).containsExactlyInAnyOrderElementsOf(all);
    }

    private static List<String> options(String help) {
        return help.lines()
                .filter(line -> line.startsWith("  --"))
                .map(line -> line.substring("  --".length(), line.indexOf('=')))
                .toList();
    }
}
