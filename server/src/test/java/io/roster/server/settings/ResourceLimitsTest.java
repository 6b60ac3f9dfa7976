// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The limits of the ports, from the settings and from the resources of the process. */
class ResourceLimitsTest {

    private final ServerConfig defaults = ServerConfig.defaults();

    @Test
    void theDefaultsDependOnTheFileLimitAndTheHeap() {
        assertThat(defaults.resourceLimits(1_000, 4_000)).isEqualTo(new ResourceLimits(700, 350, 200, 100, 250, 333));
        assertThat(defaults.resourceLimits(1_048_576, 4_000))
                .isEqualTo(new ResourceLimits(734_003, 367_001, 10_000, 5_000, 250, 333));
        assertThat(defaults.resourceLimits(1, 4_000)).isEqualTo(new ResourceLimits(1, 1, 1, 1, 250, 333));
        assertThat(defaults.resourceLimits(Long.MAX_VALUE, 4_000).grpcConnections())
                .isEqualTo(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({"1,4096,1", "2,4096,1", "8,4096,4", "96,614,5", "96,495,4", "96,256,2", "96,64,1", "96,32768,16"})
    void theDefaultNumberOfLoopsFitsTheProcessorsAndTheHeap(int processors, long heapMib, int loops) {
        assertThat(ResourceLimits.eventLoops(processors, heapMib << 20)).isEqualTo(loops);
    }

    @Test
    void aChosenNumberOfLoopsHasNoSuchBound() {
        assertThat(defaults.with(Setting.EVENT_LOOPS, 48).eventLoops()).isEqualTo(48);
    }

    @ParameterizedTest
    @CsvSource({"64,4", "128,21", "256,64", "616,154"})
    void requestsGetLessOfASmallHeap(long heapMib, long requestMib) {
        assertThat(defaults.resourceLimits(1_000, heapMib << 20).partialMessageBytes() >> 20)
                .isEqualTo(requestMib);
    }

    @Test
    void explicitSettingsAreUsed() {
        ServerConfig configured = defaults.with(Setting.MAX_CONNECTIONS, 30)
                .with(Setting.CONNECTIONS_PER_ADDRESS, 20)
                .with(Setting.MAX_HTTP_CONNECTIONS, 10)
                .with(Setting.MAX_PARTIAL_MESSAGE_BYTES, 5);
        assertThat(configured.resourceLimits(1_000, 4_000)).isEqualTo(new ResourceLimits(30, 20, 10, 20, 5, 333));
        ServerConfig moreHttp = configured.with(Setting.MAX_HTTP_CONNECTIONS, 800);
        assertThat(moreHttp.resourceLimits(1_000, 4_000).httpConnections()).isEqualTo(800);
        assertThat(moreHttp.resourceLimits(800, 4_000).httpConnections()).isEqualTo(690);
        assertThat(configured.resourceLimits(20, 4_000)).isEqualTo(new ResourceLimits(30, 20, 4, 20, 5, 333));
    }

    @Test
    void theEffectiveLimitsAreShown() {
        Map<String, String> shown = defaults.resourceLimits(1_000, 4_000).shownIn(defaults.shown());
        assertThat(shown)
                .containsEntry("max-connections", "700")
                .containsEntry("max-http-connections", "200")
                .containsEntry("connections-per-address", "350 (HTTP: 100)")
                .containsEntry("max-partial-message-bytes", "250")
                .containsEntry("port", "8848");
    }

    @Test
    void theFileLimitOfThisProcessIsKnown() {
        assertThat(ResourceLimits.openFiles()).isGreaterThan(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAX_CONNECTIONS", "CONNECTIONS_PER_ADDRESS", "MAX_PARTIAL_MESSAGE_BYTES"})
    void anInvalidNumberIsRefused(Setting setting) {
        for (String value : new String[] {"-1", "many", ""}) {
            assertThatExceptionOfType(ConfigException.class)
                    .isThrownBy(() -> defaults.with(setting, value))
                    .withMessageContaining(setting.key());
        }
    }
}
