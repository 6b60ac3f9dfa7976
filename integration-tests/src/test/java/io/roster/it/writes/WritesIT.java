// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.Sets;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Checks the table {@code writes.txt}, and runs its rows for the APIs. {@link ConsoleWritesIT} runs the others. */
@Tag("server")
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WritesIT {

    private static final Path PROTOS = Document.ROOT.resolve("proto/src/main/proto/roster/v1");

    private TableServer server;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        server = new TableServer(folder);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @TestFactory
    List<DynamicTest> aRequestChangesOnlyWhatItNames() throws IOException {
        Set<String> calls = server.writingCalls().all();
        Trial trial = new Trial(server);
        List<DynamicTest> tests = new ArrayList<>();
        for (Row row : Row.all().stream().filter(Row::hasRequest).toList()) {
            for (String call : row.matching(calls)) {
                tests.add(dynamicTest(
                        row + " " + call, () -> trial.run(row, requests -> requests.send(call, row.request()))));
            }
        }
        return tests;
    }

    @Test
    void eachWritingCallAndEachFormHasARow() throws IOException {
        WritingCalls calls = server.writingCalls();
        Set<String> all = Sets.union(calls.all(), ConsoleWrites.find(calls.methods()));
        Set<String> missing = new TreeSet<>(all);
        SoftAssertions softly = new SoftAssertions();

        for (Row row : Row.all()) {
            List<String> matching = row.matching(all);
            softly.assertThat(matching).as("the calls of %s", row).isNotEmpty();
            matching.forEach(missing::remove);
        }

        softly.assertThat(missing).as("calls and forms without a row").isEmpty();
        softly.assertAll();
    }

    @TestFactory
    List<DynamicTest> eachReasonIsDocumented() throws IOException {
        return Row.all().stream()
                .filter(row -> !row.hasRequest() || !row.reason().isEmpty())
                .map(row -> dynamicTest(row.toString(), () -> checkReason(row)))
                .toList();
    }

    private static void checkReason(Row row) throws IOException {
        assertThat(row.reason()).as("the reason of %s", row).matches("[\\w-]+\\.(md|proto): .+");
        String[] fileAndSentence = row.reason().split(": ", 2);
        Path file = (fileAndSentence[0].endsWith(".md") ? Document.MANUAL : PROTOS).resolve(fileAndSentence[0]);

        String text = Files.readString(file).replaceAll("\\s+(// )?", " ");

        assertThat(text.contains(fileAndSentence[1]))
                .withFailMessage("%s quotes a sentence that is missing in %s", row, row.reason())
                .isTrue();
    }
}
