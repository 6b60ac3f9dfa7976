// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.security.Secured;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the rows of the table {@code writes.txt} for the console, in a real browser. {@code forms.mjs} has their steps. */
@Tag("console")
class ConsoleWritesIT {

    private TableServer server;
    private Process browser;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        server = new TableServer(folder);
        ProcessBuilder node = new ProcessBuilder(
                        "node",
                        "src/test/js/console.mjs",
                        "forms",
                        server.url(),
                        DebianProgram.find("chromium"),
                        "target/console")
                .redirectErrorStream(true);
        node.environment().put("PASSWORD", Secured.PASSWORD);
        browser = node.start();
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        try {
            browser.outputWriter(UTF_8).close();
            List<String> lines = browser.inputReader(UTF_8).lines().toList();
            assertThat(browser.waitFor()).as("%s", lines).isZero();
        } finally {
            browser.destroy();
            server.close();
        }
    }

    @TestFactory
    List<DynamicTest> aFormChangesOnlyWhatItNames() throws IOException {
        Trial trial = new Trial(server);
        return Row.all().stream()
                .filter(row -> row.isOfConsole() && row.hasRequest())
                .map(row -> dynamicTest(
                        row + " " + row.calls(),
                        () -> trial.run(row, requests -> fillIn(row, requests.expand("$NS " + row.request())))))
                .toList();
    }

    private void fillIn(Row row, String step) throws IOException {
        Writer steps = browser.outputWriter(UTF_8);
        steps.write(step + '\n');
        steps.flush();
        assertThat(browser.inputReader(UTF_8).readLine()).as("%s", row).isEqualTo("done");
    }
}
