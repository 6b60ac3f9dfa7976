// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.util.List;

/** The versions of the Nacos client that must work without changes, each with the scenarios that it supports. */
public enum NacosVersion {
    /** Uses HTTP or HTTPS; supports one address per registration and no batches. */
    V1_4_8("1.4.8", "over-http persistent configs configs-many"),

    /** Does not support TLS on gRPC, which came with 2.2.1. */
    V2_1_2("2.1.2", "publishing batches reading subscribing many persistent configs configs-cas configs-cipher"),

    V2_5_1(
            "2.5.1",
            "publishing batches batch-parts reading subscribing selectors many persistent"
                    + " configs configs-cas configs-cipher"),

    /** Does not watch configurations by pattern: its client never sends the request, whatever the server. */
    V3_0_3(
            "3.0.3",
            "publishing batches batch-parts reading subscribing selectors fuzzy many persistent"
                    + " configs configs-cas configs-cipher"),

    V3_2_1(
            "3.2.1",
            "publishing batches batch-parts reading subscribing selectors fuzzy many persistent"
                    + " configs configs-cas configs-cipher configs-fuzzy configs-many");

    /** The oldest version, the oldest and the newest one with gRPC. */
    private static final List<NacosVersion> REPRESENTATIVES = List.of(V1_4_8, V2_1_2, V3_2_1);

    private final String number;
    /** Separated by spaces. */
    private final String scenarios;

    NacosVersion(String number, String scenarios) {
        this.number = number;
        this.scenarios = scenarios;
    }

    /**
     * The versions for tests that repeat the scenarios under other conditions. All of them pass with {@code
     * -Droster.all.clients=true}, which takes several minutes longer.
     */
    static List<NacosVersion> representatives() {
        return Boolean.getBoolean("roster.all.clients") ? List.of(values()) : REPRESENTATIVES;
    }

    /** The same without the one that uses HTTP. */
    static List<NacosVersion> overGrpc() {
        return representatives().stream().filter(version -> version != V1_4_8).toList();
    }

    /** The directory of its jars, relative to the build directory. */
    public String jars() {
        return "../src/test/nacos-client/" + number + "/target/dependency";
    }

    String[] scenarios() {
        return scenarios.split(" ", -1);
    }

    boolean speaksTls() {
        return this != V2_1_2;
    }

    @Override
    public String toString() {
        return number;
    }
}
