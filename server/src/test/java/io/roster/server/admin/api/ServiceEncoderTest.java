// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Claim;
import io.roster.proto.v1.Instance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceEncoderTest {

    @ParameterizedTest
    @CsvSource({
        "true, false, false, HEALTH_HEALTHY",
        "true, true, true, HEALTH_HEARTBEATS_MISSING",
        "true, false, true, HEALTH_CHECK_FAILS",
        "false, false, true, HEALTH_CHECK_FAILS",
        "false, false, false, HEALTH_REGISTERED_UNHEALTHY"
    })
    void theClaimOfAnOlderServerGetsItsHealth(
            boolean isHealthy, boolean isTimedOut, boolean isFailing, Claim.Health expected) {
        Claim claim = ServiceEncoder.completed(Claim.newBuilder()
                .setInstance(Instance.newBuilder().setHealthy(isHealthy))
                .setHeartbeatTimedOut(isTimedOut)
                .setCheckFails(isFailing)
                .build());

        assertThat(claim.getHealth()).isEqualTo(expected);
        assertThat(claim.getInstance().getHealthy()).isEqualTo(expected == Claim.Health.HEALTH_HEALTHY);
    }
}
