// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A variable without a setting is not ignored silently. */
class EnvironmentVariablesTest {

    private final List<String> warnings = new ArrayList<>();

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

    private ServerConfig read(Map<String, String> environment) {
        return CommandLineConfig.gather(
                new CommandLine(CommandLineConfig.spec()).parseArgs(), environment, warnings::add);
    }
}
