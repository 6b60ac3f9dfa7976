// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.fixture.InstanceText;
import io.roster.server.outcome.RegistryException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatLimitsTest {

    @Test
    void theDefaultLimitsAreThoseOfNacos() {
        assertThat(heartbeatsOf(Map.of())).isEqualTo(new HeartbeatLimits(5_000, 15_000, 30_000, true));
        assertThat(heartbeatsOf(Map.of("zone", "a"))).isSameAs(Limits.DEFAULT.heartbeats());
    }

    @Test
    void metadataOverridesTheDefaultLimits() {
        HeartbeatLimits own = heartbeatsOf(Map.of(
                "preserved.heart.beat.interval", "1000",
                "preserved.heart.beat.timeout", "3000",
                "preserved.ip.delete.timeout", "9000",
                "preserved.heart.beat.check", "false"));
        assertThat(own).isEqualTo(new HeartbeatLimits(1_000, 3_000, 9_000, false));
    }

    private static HeartbeatLimits heartbeatsOf(Map<String, String> metadata) {
        return Limits.DEFAULT.heartbeatsOf(InstanceText.at("10.0.0.1:80", metadata));
    }

    /** As in Nacos. */
    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1.5", "1e3", " 1", "5s", "never"})
    void aTextThatIsNoTimeCountsAsNotSet(String text) {
        assertThat(checked(Map.of(
                        "preserved.heart.beat.interval", text,
                        "preserved.heart.beat.timeout", text,
                        "preserved.ip.delete.timeout", text)))
                .isEqualTo(HeartbeatLimits.DEFAULT);
    }

    /** The limits of an instance that a request may register. */
    private static HeartbeatLimits checked(Map<String, String> metadata) {
        Instance instance = InstanceText.at("10.0.0.1:80", metadata);
        Limits.DEFAULT.checkHeartbeats(instance);
        return Limits.DEFAULT.heartbeatsOf(instance);
    }

    /** Otherwise the instance would become unhealthy and healthy again between any two heartbeats. */
    @ParameterizedTest
    @CsvSource({"3000, 1000", "5000, 1666", "2, 1", "1, 1"})
    void aShortTimeoutShortensTheInterval(String timeout, long intervalMs) {
        long timeoutMs = Long.parseLong(timeout);
        assertThat(checked(Map.of("preserved.heart.beat.timeout", timeout)))
                .isEqualTo(new HeartbeatLimits(intervalMs, timeoutMs, 30_000, true));
        assertThat(checked(Map.of("preserved.ip.delete.timeout", timeout)))
                .isEqualTo(new HeartbeatLimits(intervalMs, 15_000, timeoutMs, true));
        assertThat(new HeartbeatLimits(5_000, timeoutMs, timeoutMs + 1, true).intervalMs())
                .as("settings of the server")
                .isEqualTo(intervalMs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"86400001", "999999999999", "9223372036854775807", "99999999999999999999999"})
    void aTimeoutOfMoreThanADayIsADay(String text) {
        assertThat(checked(Map.of("preserved.ip.delete.timeout", text)).deleteMs())
                .isEqualTo(86_400_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"preserved.heart.beat.timeout", "preserved.ip.delete.timeout"})
    void aTimeoutOfZeroIsRefusedInRequestsAndNotSetInSavedData(String key) {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> checked(Map.of(key, "0")))
                .withMessage("metadata[" + key + "]: \"0\" (expected: at least 1 ms)");
        assertThat(heartbeatsOf(Map.of(key, "0"))).isEqualTo(HeartbeatLimits.DEFAULT);
    }

    @Test
    void anIntervalOfZeroCountsAsNotSet() {
        assertThat(checked(Map.of("preserved.heart.beat.interval", "0"))).isEqualTo(HeartbeatLimits.DEFAULT);
    }
}
