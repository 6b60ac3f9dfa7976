// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.text.Durations;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The settings file as people save it. */
class SettingsFileTest {

    @TempDir
    private Path folder;

    private ServerConfig read(String text, String charset) throws IOException {
        Path file = Files.writeString(folder.resolve("roster.properties"), text, Charset.forName(charset));
        return CommandLineConfig.gather(
                new CommandLine(CommandLineConfig.spec()).parseArgs("--config=" + file), Map.of(), warning -> {});
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port=1\ndata-dir=a",
                "port=1\r\ndata-dir=a\r\n",
                "port=1\rdata-dir=a\r",
                "  port = 1 \n\n# 注释\ndata-dir: a\t",
                "port=1 # ours\ndata-dir=\"a\"",
                "--port=1\n--data-dir “a”",
                "port=1 #\u00A0ours\u3000\ndata-dir=\\\n  a"
            })
    void eachFormGivesTheSameSettings(String text) throws IOException {
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            ServerConfig config = read('\uFEFF' + text, charset);
            assertThat(List.of(config.text(Setting.PORT), config.text(Setting.DATA_DIR)))
                    .containsExactly("1", "a");
        }
    }

    @Test
    void eachDurationMayNameItsUnit() throws IOException {
        for (Setting setting : Setting.values()) {
            TimeUnit unit = setting.type().unit();
            if (unit != null && !setting.defaultValue().isEmpty()) {
                int bare = Integer.parseInt(setting.defaultValue());
                ServerConfig config = read(setting.key() + '=' + Durations.canonical(unit.toMillis(bare)), "UTF-8");

                assertThat(config.count(setting)).as(setting.key()).isEqualTo(bare);
            }
        }
        assertThat(read("shutdown-grace=30s", "UTF-8").count(Setting.SHUTDOWN_GRACE))
                .isEqualTo(30_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prot=1|unknown key prot (did you mean: port?)",
                "port=many|port: many (expected: a number",
                "data-dir=C:\\roster|a single backslash",
                "data-dir=\u00A0a|the invisible character U+00A0",
                "node-name=a\u202F|the invisible character U+202F"
            })
    void aMistakeIsNamedWithItsLine(String line, String cause) {
        assertThatThrownBy(() -> read("# first\n" + line, "UTF-8"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("line 2", cause);
    }

    /** These forms of UTF-16 have no byte order mark. */
    @ParameterizedTest
    @CsvSource({"data-dir=größe, ISO-8859-1", "data-dir=数据, GBK", "port=1, UTF-16LE", "port=1, UTF-16BE"})
    void anotherEncodingIsRejected(String line, String charset) {
        assertThatThrownBy(() -> read(line, charset))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("roster.properties is not UTF-8");
    }
}
