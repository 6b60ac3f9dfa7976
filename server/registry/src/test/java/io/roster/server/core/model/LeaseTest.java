// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseTest {

    @Test
    void oneHeartbeatRenewsAnActiveLease() {
        Lease lease = new Lease(0);
        assertThat(lease.renew(5)).isTrue();
        assertThat(lease.lastHeartbeatMs()).isEqualTo(5);
    }

    @Test
    void theFirstHeartbeatAfterALapseRequiresARenewalOfEachClaim() {
        Lease lease = new Lease(0);
        lease.lapse();
        assertThat(lease.renew(5)).isFalse();
        assertThat(lease.renew(6)).isTrue();
    }

    @Test
    void aHeartbeatForOneClaimDoesNotRenewALapsedLease() {
        Lease lease = new Lease(0);
        lease.lapse();
        lease.stamp(5);
        assertThat(lease.lastHeartbeatMs()).isEqualTo(5);
        assertThat(lease.renew(6)).isFalse();
    }
}
