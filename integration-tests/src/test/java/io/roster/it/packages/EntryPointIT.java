// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the image's entry point passes to the server. A script prints that, so that nothing listens on all addresses. */
@Tag("packages")
class EntryPointIT {

    static final Path SCRIPT = Document.ROOT.resolve("server/release/image/entrypoint");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                         | ''                    | true  | http://127.0.0.1:8848
        --config file              | port = 80 # users=a   | true  | http://127.0.0.1:80
        --config=file --port=81    | port=80               | true  | http://127.0.0.1:81
        --config file              | '#users=a'            | true  | http://127.0.0.1:8848
        --config file              | insecure=false        | true  | http://127.0.0.1:8848
        --config file              | --users: "a"          | false | http://127.0.0.1:8848
        --config file              | insecure=TRUE         | false | http://127.0.0.1:8848
        --bind 0.0.0.0             | ''                    | true  | http://127.0.0.1:8848
        --bind=::1                 | ''                    | false | http://[::1]:8848
        --insecure --tls-cert a    | ''                    | false | https://127.0.0.1:8848
        --users a --bind 127.0.0.2 | ''                    | false | http://127.0.0.2:8848
        """)
    void itCreatesTheFirstUserUnlessTheSettingsDecide(String options, String file, boolean createsUser, String url)
            throws Exception {
        Files.writeString(folder.resolve("roster"), "#!/bin/sh\necho \"${ROSTER_USERS:-none} $HEALTH_CHECK_URL\"\n");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(folder.resolve("file"), "\uFEFF" + file + "\r\n", charset);

            String printed = Packages.run(
                            folder,
                            "chmod +x roster; PATH=$PWD:$PATH ROSTER_BIND=0.0.0.0 ROSTER_DATA_DIR=. ROSTER_PASSWORD=a sh "
                                    + SCRIPT + ' ' + options)
                    .succeeded();

            assertThat(printed).isEqualTo("%s %s/health/ready\n", createsUser ? "./users.json" : "none", url);
        }
    }
}
