// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fuzz.FuzzTarget;
import io.roster.server.outcome.RegistryException;
import java.util.List;

/** Any file is read or rejected as invalid, and any string survives the escaping of mysqldump. */
public final class DumpTarget implements FuzzTarget {

    private static final ConfigArchive.Target TARGET = new ConfigArchive.Target("public", "", "");
    private static final String INSERT = "INSERT INTO `config_info` (`data_id`, `group_id`, `content`) VALUES ";

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.utf8(
                INSERT + "('a','g','x\\n\\'y'' \\\\ 限'),(\"b\",'g',0x41),('c','g',X'42'),('d','g',_binary 'e' 'f');",
                """
                -- MySQL dump
                /*!40101 SET NAMES utf8mb4 */;
                DROP TABLE IF EXISTS `config_info`;
                CREATE TABLE `config_info` (`id` bigint(20) NOT NULL, `data_id` varchar(255) COMMENT 'a,b', `group_id` text,
                  `content` longtext, `tenant_id` text, `type` text, `gmt_create` datetime, PRIMARY KEY (`id`)) ENGINE=InnoDB;
                # rows
                REPLACE INTO nacos.config_info VALUES (1,'a.yaml','g','a: 1','','yaml',now()),(2,'a.yaml','g','b','public',NULL,NULL),
                  (3,'b','g',' ','public','null',-1.5),(4,'c','g','c','dev',DEFAULT,'2020-01-01');
                INSERT INTO config_info_beta VALUES (1);
                """,
                INSERT
                        + "('a','g','x');\nUPDATE config_info SET content = REPLACE(content, 'x', 'y') WHERE data_id = 'a';",
                INSERT + "('a','g','x');\nDELETE FROM config_info; ROLLBACK;",
                """
                -- PostgreSQL database dump
                SET standard_conforming_strings = on;
                COPY public.config_info (id, data_id, group_id, content, type) FROM stdin;
                1\ta\tg\tx\\ny\\101\\x41\t\\N
                \\.
                INSERT INTO public."config_info" (data_id, group_id, content) VALUES ('b', 'g', 'c:\\d'), ('c', 'g', E'\\n\\u00e9x'), ('d', 'g', $q$'$q$);
                """);
    }

    @Override
    public void check(byte[] input) {
        try {
            ConfigArchive.read(input, TARGET)
                    .items()
                    .forEach(item -> assertThat(item.content()).isNotEmpty());
        } catch (RegistryException rejection) {
            assertThat(rejection.code()).isEqualTo(RegistryException.Code.INVALID_ARGUMENT);
        }
        String content = "a" + new String(input, UTF_8);
        String escaped = content.replace("\\", "\\\\")
                .replace("'", "\\'")
                .replace("\"", "\\\"")
                .replace("\0", "\\0")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\032", "\\Z");
        byte[] dump = ("-- MySQL dump\n" + INSERT + "('a','g','" + escaped + "');\n").getBytes(UTF_8);
        assertThat(ConfigArchive.read(dump, TARGET).items())
                .singleElement()
                .satisfies(item -> assertThat(new String(item.content(), UTF_8)).isEqualTo(content));
    }
}
