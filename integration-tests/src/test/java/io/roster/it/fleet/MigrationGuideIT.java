// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.reference.NacosDownload;
import io.roster.it.reference.NacosServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the guide "Migrate from Nacos" with real Nacos servers and clients, and restarts each registry in each phase.
 * The logs stay in {@code target/migration-guide}.
 */
@Tag("migration")
@Tag("pre-release")
@Isolated("as FleetIT")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@EnabledIfSystemProperty(
        named = "roster.nacos",
        matches = ".+",
        disabledReason = "no Nacos server is given (expected: -Droster.nacos=DIR,...)")
class MigrationGuideIT {

    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void standalone(NacosDownload download) throws Exception {
        migrate(download, newFolder("standalone-" + download), MigrationSetup.STANDALONE, List.of());
    }

    @Test
    void cluster() throws Exception {
        migrateCluster("cluster-", MigrationSetup.CLUSTER);
    }

    @Test
    void clusterWithExpiry() throws Exception {
        migrateCluster("cluster-with-expiry-", MigrationSetup.CLUSTER_WITH_EXPIRY);
    }

    private static void migrateCluster(String name, MigrationSetup setup) throws Exception {
        assumeTrue(System.getProperty("roster.mysql") != null, "no MySQL is given (expected: -Droster.mysql=DIR)");
        NacosDownload download = NacosDownload.given().get(0);
        Path folder = newFolder(name + download);
        try (MySql database = new MySql(
                Path.of(System.getProperty("roster.mysql")),
                folder.resolve("mysql"),
                download.conf().resolve("mysql-schema.sql"))) {
            migrate(download, folder, setup, database.awaitOptions());
        }
    }

    private static void migrate(NacosDownload download, Path folder, MigrationSetup setup, List<String> database)
            throws Exception {
        try (NacosSide nacos = new NacosSide(download, folder, setup, database);
                RosterSide roster = new RosterSide(folder, setup.size());
                Migration migration = new Migration(folder, setup, nacos, roster)) {
            if (download.isVersion3()) {
                roster.protectOperations();
            }
            roster.startAll();
            nacos.startAll();
            new MigrationGuide(migration, download.isVersion3() ? " --source-user=" + NacosServer.ADMIN : "").follow();
            assertThat(migration.violations())
                    .as("the violations in %s", folder.resolve("steps.log"))
                    .isEmpty();
        }
    }

    private static Path newFolder(String name) throws IOException {
        return Files.createDirectories(
                Path.of("target", "migration-guide", name + '-' + Instant.now().getEpochSecond())
                        .toAbsolutePath());
    }
}
