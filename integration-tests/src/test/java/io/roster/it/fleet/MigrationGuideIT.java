// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.it.reference.NacosDownload;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the guide "Cut over with redirects" with real Nacos servers and clients, a rollback and many restarts.
 * The logs stay in {@code target/migration-guide}.
 */
@Tag("migration")
@Tag("nightly")
@Isolated("as FleetEvents")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@EnabledIfSystemProperty(
        named = "roster.nacos",
        matches = ".+",
        disabledReason = "no Nacos server is given (expected: -Droster.nacos=DIR,...)")
class MigrationGuideIT {
    private static final Duration EXPIRY = Duration.ofSeconds(15);

    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void standalone(NacosDownload download) throws Throwable {
        new MigrationSetup(download, 1, EXPIRY).run("standalone", run -> new MigrationGuide(run).follow());
    }

    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void cluster(NacosDownload download) throws Throwable {
        // In a cluster, overrides depend on the renewal of replicas every 30 s.
        new MigrationSetup(download, 3, MigrationSetup.DEFAULT_EXPIRY)
                .run("cluster", run -> new MigrationGuide(run).follow());
    }
}
