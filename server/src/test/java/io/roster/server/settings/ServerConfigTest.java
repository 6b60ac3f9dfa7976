// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.SelfPreservationLimits;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {

    @Test
    void aTimeoutBelowTheHeartbeatIntervalShortensTheInterval() {
        ServerConfig config =
                ServerConfig.of(Map.of(Setting.HEARTBEAT_TIMEOUT, "3000", Setting.DELETE_TIMEOUT, "4000"));
        assertThat(config.limits().heartbeats()).isEqualTo(new HeartbeatLimits(1_000, 3_000, 4_000, true));
    }

    @Test
    void selfPreservationHasTheDefaultsOfTheRegistry() {
        assertThat(ServerConfig.defaults().limits().selfPreservation()).isEqualTo(SelfPreservationLimits.DEFAULT);
        assertThat(ServerConfig.defaults()
                        .with(Setting.SELF_PRESERVATION_SHARE, "0.25")
                        .with(Setting.SELF_PRESERVATION_MIN_INSTANCES, 3)
                        .with(Setting.SELF_PRESERVATION_WINDOW, 1_000)
                        .limits()
                        .selfPreservation())
                .isEqualTo(new SelfPreservationLimits(0.25, 3, 1_000));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, '', '', true, false",
        "127.0.0.1, 127.0.0.1:7848, '', true, false",
        "127.0.0.1, 127.0.0.1:7848, 0.0.0.0, false, true",
        "0.0.0.0, '', '', false, true",
    })
    void theServerConnectsOnlyToItsOwnMachineIfNoOtherReachesIt(
            String bind, String members, String clusterBind, boolean isLocalAllowed, boolean isRemoteAllowed) {
        Map<Setting, String> settings = new EnumMap<>(Map.of(
                Setting.BIND, bind,
                Setting.CLUSTER_MEMBERS, members,
                Setting.CLUSTER_BIND, clusterBind,
                Setting.INSECURE, "true"));
        CheckedNetworks byDefault = ServerConfig.of(settings).limits().checked();
        assertThat(byDefault.allows("127.0.0.1")).isEqualTo(isLocalAllowed);
        assertThat(byDefault.allows("10.0.0.7")).isEqualTo(isRemoteAllowed);
        settings.put(Setting.CHECKED_NETWORKS, "10.0.0.0/8");
        CheckedNetworks chosen = ServerConfig.of(settings).limits().checked();
        assertThat(chosen.allows("127.0.0.1")).isFalse();
        assertThat(chosen.allows("10.0.0.7")).isTrue();
    }

    /** Programs that are tried out on one machine may register any address. */
    @Test
    void instancesElsewhereAreAcceptedWithTheirChecks() {
        Instance elsewhere = Instance.of("10.0.0.7", 80).withMetadata(Map.of(HealthCheck.KEY, "tcp"));
        ServerConfig config = ServerConfig.defaults();
        assertThatNoException().isThrownBy(() -> config.limits().checkRules(elsewhere));
        assertThatThrownBy(() -> config.with(Setting.CHECKED_NETWORKS, "127.0.0.0/8")
                        .limits()
                        .checkRules(elsewhere))
                .hasMessageContaining("checked-networks allows");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-0.1", "1.1", "2", "", "half", "NaN", "1e-3", ".5", "50%"})
    void aShareOutsideOf0To1IsRefused(String value) {
        assertThatThrownBy(() -> ServerConfig.defaults().with(Setting.SELF_PRESERVATION_SHARE, value))
                .isInstanceOf(ConfigException.class)
                .hasMessage("self-preservation-share: " + value + " (expected: a number from 0 to 1)");
    }
}
