// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Settings keep working under their former names, and a variable without a setting is not ignored silently. */
class FormerSettingsTest {

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "loops, 2, EVENT_LOOPS",
        "max-grace, 20000, MAX_GRACE_PERIOD",
        "sweep-period, 1000, HEALTH_CHECK_PERIOD",
        "mass-loss-share, 1, SELF_PRESERVATION_SHARE",
        "mass-loss-min-instances, 5, SELF_PRESERVATION_MIN_INSTANCES",
        "mass-loss-window, 30000, SELF_PRESERVATION_WINDOW",
        "stalled-reader-limit, 1000, SLOW_CONSUMER_TIMEOUT",
        "max-unfinished-bytes, 1000000, MAX_PARTIAL_MESSAGE_BYTES",
        "max-waiting-commands, 100, MAX_QUEUED_COMMANDS",
    })
    void aFormerNameWorksInAllThreeForms(String former, String value, Setting setting) throws IOException {
        String variable = "ROSTER_" + former.toUpperCase(Locale.ROOT).replace('-', '_');
        Path file = Files.writeString(folder.resolve("server.properties"), former + '=' + value);

        assertThat(read(Map.of(), "--" + former, value).text(setting)).isEqualTo(value);
        assertThat(read(Map.of(variable, value)).text(setting)).isEqualTo(value);
        assertThat(read(Map.of(), "--config", file.toString()).text(setting)).isEqualTo(value);
        assertThat(warnings)
                .containsExactly(
                        "--" + former + " is now called --" + setting.key(),
                        variable + " is now called " + setting.variable(),
                        former + " is now called " + setting.key());
    }

    /** It was the longest time for which lists do not shrink after a start. */
    @Test
    void settlingIsTheStartupGraceAndItsMaximum() {
        ServerConfig config = read(Map.of("ROSTER_SETTLING", "2000"));
        assertThat(config.text(Setting.STARTUP_GRACE)).isEqualTo("2000");
        assertThat(config.text(Setting.MAX_STARTUP_GRACE)).isEqualTo("2000");
        assertThat(warnings)
                .containsExactly("ROSTER_SETTLING is now called ROSTER_STARTUP_GRACE and ROSTER_MAX_STARTUP_GRACE");
    }

    @Test
    void thePresentNameAppliesBeforeAFormerOneOfTheSameSource() {
        assertThat(read(Map.of("ROSTER_LOOPS", "3", "ROSTER_EVENT_LOOPS", "2")).text(Setting.EVENT_LOOPS))
                .isEqualTo("2");
        assertThat(read(Map.of("ROSTER_EVENT_LOOPS", "2"), "--loops", "3").text(Setting.EVENT_LOOPS))
                .isEqualTo("3");
    }

    @Test
    void helpShowsOnlyPresentNames() {
        assertThat(Help.ofServer(true))
                .contains("--event-loops", "--max-grace-period")
                .doesNotContain("--loops", "--settling", "--max-grace=", "--mass-loss");
    }

    @Test
    void anUnknownVariableIsNamedWithoutItsValue() {
        read(Map.of("ROSTER_MAX_INSTANCE", "secret", "ROSTER_TOKEN", "a", "ROSTER_PORT", "0", "PATH", "/bin"));
        assertThat(warnings).containsExactly("There is no setting for the environment variable ROSTER_MAX_INSTANCE");
    }

    @Test
    void whatKubernetesSetsForAServiceIsNoSetting() {
        ServerConfig config = read(Map.of(
                "ROSTER_PORT", "tcp://10.0.0.1:8848",
                "ROSTER_GRPC_PORT", "tcp://10.0.0.2:9848",
                "ROSTER_SERVICE_HOST", "10.0.0.1",
                "ROSTER_SERVICE_PORT", "8848",
                "ROSTER_SERVICE_PORT_HTTP", "8848",
                "ROSTER_PORT_8848_TCP", "tcp://10.0.0.1:8848",
                "ROSTER_PORT_8848_TCP_PROTO", "tcp",
                "ROSTER_PORT_8848_TCP_PORT", "8848",
                "ROSTER_PORT_8848_TCP_ADDR", "10.0.0.1",
                "ROSTER_GRPC_SERVICE_HOST", "10.0.0.2"));
        assertThat(config.port()).isEqualTo(8848);
        assertThat(config.grpcPort()).isEqualTo(9848);
        assertThat(warnings).isEmpty();
    }

    private ServerConfig read(Map<String, String> environment, String... options) {
        return CommandLineConfig.gather(
                new CommandLine(CommandLineConfig.spec()).parseArgs(options), environment, warnings::add);
    }
}
