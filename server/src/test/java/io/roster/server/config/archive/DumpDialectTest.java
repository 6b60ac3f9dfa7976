// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A dump is read as its own database would read it, or it is rejected. The files in dumps/ are from PostgreSQL. */
class DumpDialectTest {
    private static final String INSERT = "INSERT INTO config_info (data_id, group_id, md5, content) VALUES ";
    private static final String POSTGRESQL = "SET standard_conforming_strings = on;\n";

    /** Of {@code phone: ^1\d{10}$}. */
    private static final String PHONE_MD5 = "98a43663af2857ae4a5756bb397f75a4";

    private static final List<String> STORED =
            List.of("phone: ^1\\d{10}$", "C:\\new\\table\\", "a: 1\r\nb:\t\"it's\" # 名\n-- c /* $$ `\n\\.\n\\N\n", "1");

    @ParameterizedTest
    @ValueSource(strings = {"copy", "inserts", "column-inserts", "quoted", "data-only", "escaped", "quote-literal"})
    void readsWhatPostgreSqlHasStored(String name) throws IOException {
        assertThat(contents(dump(name))).isEqualTo(STORED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "inserts", "column-inserts", "quoted", "data-only"})
    void theRowsOfPgDumpNeedNoHeader(String name) throws IOException {
        String dump = dump(name);
        int firstRow = dump.indexOf(name.equals("copy") ? "COPY " : "INSERT INTO ");
        assertThat(contents(dump.substring(firstRow))).isEqualTo(STORED);
    }

    @Test
    void aCopyHasNullsAndAttributesAndMayHaveWindowsLineEnds() throws IOException {
        String dump = dump("copy").replace("\n", "\r\n");

        assertThat(contents(dump)).isEqualTo(STORED);
        assertThat(read(dump).items())
                .extracting(item -> item.attributes().description())
                .containsExactly("订单", null, null, "");
        assertThat(read(dump).leftOut()).as("an empty table of gray versions").isEmpty();
    }

    @Test
    void oneRowOfPgDumpKeepsItsBackslashes() {
        assertThat(contents("INSERT INTO public.config_info (data_id, group_id, content)"
                        + " VALUES ('a.yaml', 'G', 'phone: ^1\\d{10}$');"))
                .containsExactly("phone: ^1\\d{10}$");
    }

    @Test
    void readsLiteralsAsPostgreSqlDoes() {
        Map.of(
                        "E'\\x41\\101\\u00e9\\U0001F600\\ud83d\\ude00\\f\\q\\''", "AAé😀😀\fq'",
                        "$$it's \\n$$", "it's \\n",
                        "$a$ $$ $a$", " $$ ",
                        "'\\n'::character varying", "\\n",
                        "/* a /* ' */ b */ 'x'", "x")
                .forEach((literal, value) ->
                        assertThat(contents(POSTGRESQL + row("", literal))).containsExactly(value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET NAMES utf8mb4;",
                "/*!40101 SET NAMES utf8 */;",
                "USE nacos;",
                "DROP TABLE `users`;",
                "CREATE TABLE users (a int) ENGINE=InnoDB;",
                "SET sql_mode = 'NO_BACKSLASH_ESCAPES'; SET sql_mode = '';",
                "SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES';",
                "SET NAMES utf8mb4; SET @@GLOBAL.sql_mode = 'NO_BACKSLASH_ESCAPES';",
                "SET standard_conforming_strings = off;"
            })
    void aBackslashIsAnEscapeAfter(String statement) {
        assertThat(contents(statement + row("", "'a\\nb'"))).containsExactly("a\nb");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                POSTGRESQL,
                "CREATE TABLE \"users\" (\"a\" text COLLATE \"pg_catalog\".\"default\");",
                "COMMENT ON TABLE users IS 'x';",
                "SET standard_conforming_strings = off; RESET standard_conforming_strings;",
                "SET standard_conforming_strings = off; RESET ALL;",
                "/* Navicat Premium Data Transfer\n Source Server Type    : PostgreSQL\n*/",
                "SET NAMES 'UTF8'; SET search_path = nacos;",
                "SET sql_mode = CONCAT(@@sql_mode, ',NO_BACKSLASH_ESCAPES');",
                "/*!40101 SET SQL_MODE='NO_BACKSLASH_ESCAPES' */;"
            })
    void aBackslashIsACharacterAfter(String statement) {
        assertThat(contents(statement + row("", "'a\\nb'"))).containsExactly("a\\nb");
    }

    @Test
    void mysqldumpMayQuoteNamesAsTheStandardDoes() {
        assertThat(contents("""
            /*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO,ANSI' */;
            CREATE TABLE "config_info" ("data_id" text, "group_id" text, "content" text, PRIMARY KEY ("data_id"));
            INSERT INTO "config_info" VALUES ('a','G','it\\'s\\n');
            """)).containsExactly("it's\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'a\\nb'",
                "'phone: ^1\\d{10}$'",
                "'it\\'s'",
                "'C:\\new\\'",
                "\"a\\nb\"",
                "'`a` /*! ENGINE=x pg_catalog public. C:\\new'"
            })
    void aBackslashWithoutADialectIsRejectedWithTheRemedy(String literal) {
        assertThatThrownBy(() -> read(INSERT + "('b', 'G', '', '1');\n" + row(PHONE_MD5, literal)))
                .hasMessage("archive: line 2: a string has a backslash, and the dump does not show its SQL dialect"
                        + " (expected: as the first line, SET NAMES utf8mb4; for MySQL, or"
                        + " SET standard_conforming_strings = on; for PostgreSQL)");
    }

    @Test
    void aScriptWithoutABackslashInAStringNeedsNoDialect() {
        String script = "-- C:\\dumps\n" + row("", "'it''s\n1'");

        assertThat(contents(script)).containsExactly("it's\n1");
        assertThat(read(script).warnings()).isEmpty();
    }

    @Test
    void aMarkCountsAlsoAfterTheRowsAndMoreThanTheSchemaPublic() {
        String row = row("", "'a\\nb'").replace("config_info", "public.config_info");

        assertThat(contents(row + "DROP TABLE `users`;")).containsExactly("a\nb");
    }

    @Test
    void theBodyOfAFunctionIsNotRun() {
        String function = "CREATE FUNCTION f() RETURNS void AS $$ " + INSERT + "('b', 'G', '', '2'); $$ LANGUAGE sql;";

        assertThat(contents(function + row("", "'1'"))).containsExactly("1");
    }

    @Test
    void anMd5DoesNotChangeWhatABackslashMeans() {
        assertThat(contents("SET NAMES utf8mb4;" + row(PHONE_MD5, "'phone: ^1\\d{10}$'")))
                .containsExactly("phone: ^1d{10}$");
    }

    @Test
    void columnsWithoutNamesNeedAFittingMd5() throws IOException {
        assertThat(read(dump("data-only")).warnings())
                .singleElement()
                .asString()
                .contains("does not name its columns");
        assertThatThrownBy(() -> read(dump("data-only").replaceAll("'[0-9a-f]{32}'", "NULL")))
                .hasMessageContaining("--column-inserts");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "COPY config_info (data_id, group_id, content) FROM stdin WITH CSV; | only COPY FROM stdin",
                "COPY config_info (data_id, group_id, content) FROM '/tmp/rows'; | only COPY FROM stdin",
                "COPY config_info (data_id, group_id, content) FROM stdin;%na%tG%t1%n | truncated",
                "COPY config_info (data_id, group_id, content) FROM stdin;%na%tG%n\\. | line 3: a row has 2 values",
                "COPY config_info (data_id, group_id, content) FROM stdin;%na%tG%t\\377%n\\. | UTF-8",
                "INSERT INTO config_info (data_id, group_id, content) VALUES ('a', 'G', \"b\"); | not a literal",
                "INSERT INTO config_info (data_id, group_id, content) VALUES ('a', 'G', E'\\ud83d'); | Unicode escape",
                "INSERT INTO config_info (data_id, group_id, content) VALUES ('a', 'G', '1'::jsonb); | not a literal",
                "INSERT INTO config_info (data_id, group_id, content) VALUES ('a', 'G', $$1); | does not end"
            })
    void rejectsWhatItCouldMisread(String sql, String problem) {
        assertThatThrownBy(() -> read(POSTGRESQL + sql.replace("%n", "\n").replace("%t", "\t")))
                .hasMessageContaining(problem);
    }

    @Test
    void namesOtherFormatsOfDumps() {
        Map.of("PGDMP\1", "pg_restore", "toc.dat\0", "pg_restore", "\037\213\b\0", "gzip")
                .forEach((start, remedy) -> assertThatThrownBy(() -> ConfigArchive.read(
                                start.getBytes(ISO_8859_1), new ConfigArchive.Target("public", "", "")))
                        .hasMessageContaining(remedy));
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "column-inserts"})
    void rowsThatEndAnywhereAreRejectedOrHaveWholeContents(String name) throws IOException {
        String dump = dump(name);
        String rows = dump.substring(dump.indexOf(name.equals("copy") ? "COPY " : "INSERT INTO "));
        for (int length = 0; length < rows.indexOf("tenant_info"); length++) {
            try {
                assertThat(contents(rows.substring(0, length))).isSubsetOf(STORED);
            } catch (RegistryException rejected) {
                assertThat(rejected.code()).isEqualTo(RegistryException.Code.INVALID_ARGUMENT);
            }
        }
    }

    private static String row(String md5, String literal) {
        return INSERT + "('a', 'G', '" + md5 + "', " + literal + ");\n";
    }

    private static String dump(String name) throws IOException {
        return Resources.toString(Resources.getResource("dumps/" + name + ".sql"), UTF_8);
    }

    private static ConfigArchive.Content read(String dump) {
        return ConfigArchive.read(dump.getBytes(UTF_8), new ConfigArchive.Target("public", "", ""));
    }

    private static List<String> contents(String dump) {
        return read(dump).items().stream()
                .map(item -> new String(item.content(), UTF_8))
                .toList();
    }
}
