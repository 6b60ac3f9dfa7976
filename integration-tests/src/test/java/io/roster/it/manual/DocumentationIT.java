// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.manual.Walkthrough;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every block that a document prints works as printed, if the reader follows the document from top to bottom. */
@Tag("commands")
@Execution(ExecutionMode.CONCURRENT)
class DocumentationIT {

    @TempDir
    Path folder;

    static List<Document> documents() throws IOException {
        return Document.all().stream()
                .filter(document -> document.blocks().stream()
                        .anyMatch(block -> block.language().equals("sh")))
                // TranslatedPagesTest shows that they have the blocks of their originals.
                .filter(document -> !document.toString().matches(".*-zh\\.md"))
                // Its commands need failures, which RunbookIT causes.
                .filter(document -> !document.path().equals(Runbook.PAGE))
                // Its commands need two sites, which StandbyRunbookIT has.
                .filter(document -> !document.path().endsWith("multi-datacenter.md"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("documents")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void everyBlockWorks(Document document) throws Exception {
        try (Walkthrough reader = new Walkthrough(folder)) {
            for (Document.Block block : document.blocks()) {
                reader.follow(block);
            }
        }
    }
}
