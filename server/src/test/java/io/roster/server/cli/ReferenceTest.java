// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the reference pages of the manual, and fails if a committed page differs. */
class ReferenceTest {

    private static final String COMMAND = ".ci/run ReferenceTest -Droster.docs.write=true";

    @Test
    void theSettingsPageIsCurrent() throws IOException {
        check("server-settings.md", SettingsPage.text());
    }

    @Test
    void theCommandsPageIsCurrent() throws IOException {
        check("commands.md", CommandsPage.text());
    }

    @Test
    void theMetricsPageIsCurrent(@TempDir Path folder) throws IOException {
        check("metrics.md", MetricsPage.text(folder));
    }

    @Test
    void theExitCodesPageIsCurrent() throws IOException {
        check("exit-codes.md", ExitCodesPage.text());
    }

    @Test
    void theProblemsPageIsCurrent() throws IOException {
        check("problems.md", ProblemsPage.text());
    }

    @Test
    void thePageOfTheStartersPropertiesIsCurrent() throws IOException {
        check("spring-properties.md", StarterPropertiesPage.text());
    }

    private static void check(String name, String text) throws IOException {
        Path page = Path.of("docs", name);
        String expected =
                text + "\n<!-- Generated from the code; do not edit. To rewrite this page:\n" + COMMAND + "\n-->\n";
        if (Boolean.getBoolean("roster.docs.write")) {
            Files.writeString(page, expected);
        }
        assertThat(page).as("stale; rewrite it with: %s", COMMAND).hasContent(expected);
    }
}
