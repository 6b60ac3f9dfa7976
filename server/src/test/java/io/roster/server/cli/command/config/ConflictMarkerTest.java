// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static io.roster.server.fixture.Archives.zip;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unresolved merge is published only by force, or by a program that asks for no strict check. */
@Tag("commands")
class ConflictMarkerTest {
    private static final String MERGE = "a=0\n<<<<<<< HEAD\nk=1\n=======\nk=2\n>>>>>>> feature\n";

    private static ConfigServer server;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = new ConfigServer(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"db.properties", "a.yaml", "a.json", "a.xml", "a.toml", "a.html", "nginx.conf"})
    void everyCommandRejectsItInEveryFormat(String name, @TempDir Path folder) throws IOException {
        Path directory = Files.createDirectory(folder.resolve("shop"));
        Path file = Files.writeString(directory.resolve(name), MERGE);
        Path zip = Files.write(folder.resolve("shop.zip"), zip("DEFAULT_GROUP/" + name, MERGE));

        for (String command : List.of(
                "config put " + name + ' ' + file,
                "config put --type text " + name + ' ' + file,
                "config apply --no-diff " + directory,
                "config import " + directory,
                "config import " + zip)) {
            server.nextNamespace();
            assertThat(server.run(1, command)).contains("line 2", "merge conflict");
            server.run(1, "config get " + name);

            server.run(0, command + " --force");
            assertThat(server.run(0, "config get " + name)).isEqualTo(MERGE);
        }
    }

    @Test
    void anExportAndADumpLoadWithAWarning(@TempDir Path folder) throws IOException {
        server.nextNamespace();
        server.run(0, "config put --force db.properties " + server.file(MERGE));
        Path export = folder.resolve("export.zip");
        server.run(0, "config export " + export);
        Path ofNacos1 =
                Files.write(folder.resolve("1.zip"), zip("DEFAULT_GROUP/db.properties", MERGE, ".meta.yml", ""));
        Path dump = Files.writeString(folder.resolve("nacos.sql"), row("db.properties", MERGE));

        for (Path file : List.of(export, ofNacos1, dump)) {
            server.nextNamespace();
            assertThat(server.run(0, "config import --dry-run " + file)).contains("db.properties: line 2");
            assertThat(server.run(0, "config import --dry-run --diff " + file)).contains("merge conflict");
            assertThat(server.run(0, "config import " + file)).contains("db.properties: line 2", "merge conflict");
            assertThat(server.run(0, "config get db.properties")).isEqualTo(MERGE);
        }
    }

    @Test
    void aConflictBetweenTheStatementsOfADumpIsRejected(@TempDir Path folder) throws IOException {
        server.nextNamespace();
        Path dump = Files.writeString(
                folder.resolve("nacos.sql"),
                row("a", MERGE) + "<<<<<<< HEAD\n" + row("b", "1") + "=======\n" + row("c", "2") + ">>>>>>> feature\n");

        assertThat(server.run(1, "config import " + dump)).contains("line 8", "merge conflict");
        server.run(0, "config import --force " + dump);
    }

    @Test
    void theStrictCallsOfTheConsoleAreRejectedAndOthersGetAWarning() {
        String request = "{'key':{'dataId':'a.conf'},'content':'<<<<<<<\\na\\n=======\\n>>>>>>>'%s}";

        assertThat(call(1, "Config/Publish", request.formatted(",'strict':true,'checkOnly':true")))
                .contains("was not published: line 1, column 1", "merge conflict");
        assertThat(call(1, "StartRollout", "{'publish':" + request.formatted(",'strict':true") + '}'))
                .contains("merge conflict");
        assertThat(call(0, "Config/Publish", request.formatted(""))).contains("revision", "merge conflict");
    }

    private static String row(String name, String content) {
        return "INSERT INTO config_info (data_id, group_id, content) VALUES ('%s', 'DEFAULT_GROUP', '%s');\n"
                .formatted(name, content);
    }

    private static String call(int exitCode, String method, String request) {
        return server.run(exitCode, "call " + method + ' ' + request.replace('\'', '"'));
    }
}
