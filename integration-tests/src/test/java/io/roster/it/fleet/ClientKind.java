// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.util.List;

/** The kinds of clients. A new one needs a constant here and a line in {@link Clients#start}. */
enum ClientKind {
    SDK,
    SDK_WITHOUT_SUBSCRIPTION,
    NACOS_1,
    NACOS_2,
    EUREKA,
    EUREKA_JERSEY,
    DNS,
    XDS;

    static List<ClientKind> providers() {
        return List.of(SDK, NACOS_1, NACOS_2, EUREKA, EUREKA_JERSEY);
    }

    boolean listensToConfigs() {
        return this == SDK || this == NACOS_1 || this == NACOS_2;
    }

    /** Whether it gives up on a member that accepts connections but does not respond, within half a minute. */
    boolean leavesAFrozenMember() {
        return this != NACOS_1 && this != EUREKA && this != XDS;
    }

    /** Whether it keeps its member for as long as that responds. */
    boolean staysAtItsMember() {
        return this == DNS || this == XDS;
    }
}
