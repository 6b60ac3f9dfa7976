// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ConfigText;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DumpReaderTest {
    private static final String INSERT = "insert into config_info(data_id, group_id, tenant_id, content) values\n";

    private static final String DUMP = """
        -- The shop's database
        /*!40101 SET NAMES utf8mb4 */;
        DROP TABLE IF EXISTS `config_info`;
        CREATE TABLE IF NOT EXISTS `shop`.`config_info` (
          `id` decimal(20, 0) COMMENT 'a, b); c', `content` longtext, `DATA_ID` text, `group_id` text,
          `changed` datetime ON UPDATE now(), `type` text, `c_desc` text, `encrypted_data_key` text,
          PRIMARY KEY (`id`), UNIQUE KEY `name` (`data_id`, `group_id`)
        ) COMMENT='config_info';
        # INSERT INTO config_info VALUES (0);
        INSERT INTO `config_info` VALUES (1, '名: 1', 'a.yml', 'G', now(), NULL, '订单', ''),
          (2, 'c2VjcmV0', 'cipher-b', NULL, '2026-01-01', 'JSON', NULL, 'KEY'), (3, ' ', 'c', 'G', 0, '', '', '');
        INSERT INTO `his_config_info` VALUES (1, 'INSERT INTO config_info VALUES (0);');
        INSERT INTO `config_info_beta` VALUES (1);
        """;

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void readsRowsByTheColumnsOfTheirTable(String lineEnd) {
        ConfigArchive.Content content = read('\uFEFF' + DUMP.replace("\n", lineEnd), "public", "");

        assertThat(texts(content)).containsExactly("G/a.yml=名: 1", "DEFAULT_GROUP/cipher-b=c2VjcmV0");
        assertThat(content.items())
                .extracting(ConfigArchive.Item::attributes)
                .containsExactly(
                        ConfigAttributes.Patch.NONE
                                .with(ConfigAttribute.TYPE, "yaml")
                                .with(ConfigAttribute.DESCRIPTION, "订单"),
                        ConfigAttributes.Patch.NONE
                                .with(ConfigAttribute.TYPE, "json")
                                .with(ConfigAttribute.ENCRYPTED_DATA_KEY, "KEY"));
        assertThat(content.leftOut())
                .extracting(ConfigArchive.LeftOut::name)
                .containsExactly("G/c", "table config_info_beta");
    }

    @Test
    void rejectsAChangeThatMySqlRunsFromAComment() {
        String start = "SET NAMES utf8mb4;" + INSERT + "('a','G','','1');";
        for (String change : List.of(INSERT + "('b','G','','2')", "DELETE FROM `config_info`")) {
            assertThatThrownBy(() -> read(start + "/*!40000 " + change + " */;", "public", ""))
                    .hasMessageContaining("a comment for MySQL changes rows");
        }
        String harmless = "/*!40000 ALTER TABLE `config_info` ENABLE KEYS */; /*!50003 TRIGGER t AFTER INSERT ON"
                + " config_info FOR EACH ROW DO 1 */; /*!40000 DELETE FROM his_config_info */;";
        assertThat(texts(read(start + harmless, "public", ""))).containsExactly("G/a=1");
    }

    @Test
    void warnsOfRowsFromSeveralDatabases() {
        String first = "USE `nacos`;" + INSERT + "('a','G','','1');";
        String second = INSERT + "('b','G','','2');";
        for (String other : List.of("USE test;" + second, second.replace("config_info", "test.config_info"))) {
            assertThat(read(first + other, "public", "").warnings()).containsExactly(ConfigText.SEVERAL_DATABASES.of());
        }
        assertThat(read(first + "USE test; USE nacos;" + second, "public", "").warnings())
                .isEmpty();
    }

    @Test
    void readsLiteralsAsMySqlDoes() {
        Map.of(
                        "'a\\r\\n\\t\\\\n'", "a\r\n\t\\n",
                        "'it''s \\'so\\' \\\"'", "it's 'so' \"",
                        "\"a\"\"'\"", "a\"'",
                        "'\\%\\_\\q'", "\\%\\_q",
                        "'-- a\n# b /* );'", "-- a\n# b /* );",
                        "_utf8mb4'é'", "é",
                        "0xC3A9", "é",
                        "x'61'", "a")
                .forEach((literal, value) -> assertThat(texts(
                                read("SET NAMES utf8mb4;" + INSERT + "('a','G',''," + literal + ")", "public", "")))
                        .containsExactly("G/a=" + value));
    }

    @Test
    void appliesSimpleUpdatesWithinLimits() {
        String updates = """
    UPDATE `config_info` SET `content` = REPLACE(`content`, '1', '2'), md5 = 'x' WHERE id = 1 AND group_id = 'G';
    UPDATE config_info SET content = '1' WHERE data_id = 'c';
    """;
        assertThat(texts(read(DUMP + updates, "public", "")))
                .containsExactly("G/a.yml=名: 2", "DEFAULT_GROUP/cipher-b=c2VjcmV0", "G/c=1");

        String growing = "UPDATE config_info SET content = REPLACE(content, '1', '" + "1".repeat(1_000) + "');";
        assertThatThrownBy(() -> read(DUMP + growing.repeat(4), "public", ""))
                .hasMessageContaining("too large updates");
    }

    @Test
    void takesOneNamespaceAndNamesTheOthers() {
        String dump = INSERT + "('a','G','dev','1'), ('a','G','prod','2');";

        assertThat(texts(read(dump, "prod", ""))).containsExactly("G/a=2");
        assertThat(texts(read(dump, "prod", "dev"))).containsExactly("G/a=1");
        assertThat(read(dump, "prod", "").leftOut()).singleElement().asString().contains("namespace dev");
        assertThatThrownBy(() -> read(dump, "public", "")).hasMessageContaining("dev, prod");
        assertThat(read(INSERT + "('a','G','dev','1')", "public", "").warnings())
                .map(Object::toString)
                .containsExactly("the dump's namespace dev is imported into public");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO `tenant_info` VALUES (1,'1','u-1','开发',NULL,'nacos',0,0),(2,'1','u-2','prod','a, b','nacos',0,0);",
                "insert into tenant_info (tenant_name, gmt_create, tenant_id) values (N'开发', now(), 'u-1'), ('prod', 0, 'u-2');",
                "CREATE TABLE tenant_info (tenant_id varchar(128), tenant_name text, PRIMARY KEY (tenant_id));"
                        + "INSERT INTO tenant_info VALUES ('u-1','开发'); INSERT INTO tenant_info VALUES ('u-2','prod');",
                "COPY public.tenant_info (id, tenant_id, tenant_name) FROM stdin;\n1\tu-1\t开发\n2\tu-2\tprod\n3\n\\.\n"
            })
    void namespacesHaveTheNamesFromTenantInfo(String names) {
        String dump = INSERT + "('a','G','u-1','1'), ('a','G','u-2','2'), ('a','G','u-3','3');\n" + names;

        assertThatThrownBy(() -> read(dump, "public", "test")).hasMessageContaining("u-1 (开发), u-2 (prod), u-3");
        assertThat(texts(read(dump, "public", "prod"))).containsExactly("G/a=2");
        assertThat(read(dump, "public", "u-2").leftOut().get(0).name()).isEqualTo("namespace u-1 (开发)");
        assertThatThrownBy(() -> read(dump, "prod", "")).hasMessageContaining("u-2 (prod)");
    }

    @Test
    void anIdWinsOverANameAndASharedNameChoosesNothing() {
        String dump = INSERT + "('a','G','x','1'), ('a','G','y','2'), ('a','G','z','3');"
                + "INSERT INTO tenant_info (tenant_id, tenant_name) VALUES ('x','same'), ('y','x'), ('z','same'), ('w','same2');";

        assertThat(texts(read(dump, "public", "x"))).containsExactly("G/a=1");
        assertThatThrownBy(() -> read(dump, "public", "same")).hasMessageContaining("x (same), y (x), z (same)");
        assertThatThrownBy(() -> read(dump, "public", "same2")).hasMessageContaining("x (same)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM old",
                "VALUES (1)",
                "VALUES (1,'1',uuid(),concat('a','b'))",
                "SET kp = 1",
                "(a",
                "VALUES ("
            })
    void unreadableNamesRejectNothing(String rest) {
        assertThat(texts(read("INSERT INTO tenant_info " + rest + ';' + INSERT + "('a','G','','1');", "public", "")))
                .containsExactly("G/a=1");
    }

    @Test
    void theDefaultNamespaceOfNacos3CountsOnce() {
        ConfigArchive.Content content = read(
                INSERT + "('a','G','','1'), ('a','G','public','1'), ('b','G','public','new'), ('b','G','','old')",
                "public",
                "");

        assertThat(texts(content)).containsExactly("G/a=1", "G/b=new");
        assertThat(content.leftOut()).singleElement().asString().startsWith("G/b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "('a','G','','1 | line 2: a string does not end",
                "('a','G','','1'), | line 2: the file is truncated",
                "('a','G','') | line 2: a row has 3 values",
                "('a','G','',concat('1','2')) | content is not a literal",
                "('a','G','','1' '2') | content is not a literal",
                "('a','G','','1') on duplicate key update content='2' | unsupported SQL",
                "('a','G','','1'); update config_info set content='2' where id=1 | matches no row",
                "('a','G','','1'); update config_info set content='2' where data_id='a' or 1 | unsupported",
                "('a','G','','1'); insert\u00a0into config_info values (1) | no-break space",
                "('a','G','','1'); delete from nacos.config_info | deletes rows",
                "('a','G','','1'); \033[31minsert into config_info values (1) | an unknown statement",
                "('a','G','','1'); merge into config_info values (1) | an unknown statement",
                "('a','G','','1'); rollback | rolled back",
                "('a','G','','1'); replace config_info (id,data_id,group_id,content) values (1,'b','G','1'),(1,'c','G','1') | same id",
                "('a','G','','1'); insert into config_info values (1) | --complete-insert",
                "('a','G','','1'), ('a','G','','2') | two rows for G/a"
            })
    void rejectsWhatItCouldMisread(String rows, String problem) {
        assertThatThrownBy(() -> read(INSERT + rows, "public", "")).hasMessageContaining(problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GBK", "UTF-16", "UTF-16LE"})
    void namesTheEncodingThatItNeeds(String charset) {
        assertThatThrownBy(() -> ConfigArchive.read(
                        DUMP.getBytes(Charset.forName(charset)), new ConfigArchive.Target("public", "", "")))
                .hasMessageContaining("UTF-8");
    }

    @Test
    void aDumpThatEndsAnywhereIsRejectedOrHasWholeContents() {
        List<String> all = texts(read(DUMP, "public", ""));
        for (int length = 0; length < DUMP.length(); length++) {
            try {
                assertThat(texts(read(DUMP.substring(0, length), "public", ""))).isSubsetOf(all);
            } catch (RegistryException rejected) {
                assertThat(rejected.code()).isEqualTo(RegistryException.Code.INVALID_ARGUMENT);
            }
        }
    }

    private static ConfigArchive.Content read(String dump, String namespace, String source) {
        return ConfigArchive.read(dump.getBytes(UTF_8), new ConfigArchive.Target(namespace, "", source));
    }

    private static List<String> texts(ConfigArchive.Content content) {
        return content.items().stream()
                .map(item -> item.group() + '/' + item.dataId() + '=' + new String(item.content(), UTF_8))
                .toList();
    }
}
