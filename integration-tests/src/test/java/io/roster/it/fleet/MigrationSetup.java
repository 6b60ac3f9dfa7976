// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.roster.it.reference.NacosDownload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The registries of a migration. A Nacos cluster runs on MySQL.
 *
 * @param size the number of servers of each registry
 * @param expiry how long Nacos keeps an override after a deregistration of its address
 */
record MigrationSetup(NacosDownload download, int size, Duration expiry) {
    static final Duration DEFAULT_EXPIRY = Duration.ofMinutes(1);

    /** Starts both registries, and requires that the steps cause no violation. The logs stay in a folder with this name. */
    void run(String name, ThrowingConsumer<Migration> steps) throws Throwable {
        Path folder = Files.createDirectories(Path.of(
                        "target",
                        "migration-guide",
                        name + '-' + download + '-' + Instant.now().getEpochSecond())
                .toAbsolutePath());
        if (size == 1) {
            run(folder, List.of(), steps);
            return;
        }
        String installation = System.getProperty("roster.mysql", "");
        assumeFalse(installation.isEmpty(), "no MySQL is given (expected: -Droster.mysql=DIR)");
        try (MySql database = new MySql(
                Path.of(installation), folder.resolve("mysql"), download.conf().resolve("mysql-schema.sql"))) {
            run(folder, database.awaitOptions(), steps);
        }
    }

    private void run(Path folder, List<String> database, ThrowingConsumer<Migration> steps) throws Throwable {
        try (NacosSide nacos = new NacosSide(folder, this, database);
                RosterSide roster = new RosterSide(folder, size);
                Migration migration = new Migration(folder, this, nacos, roster)) {
            if (download.isVersion3()) {
                roster.protectOperations();
            }
            roster.startAll();
            nacos.startAll();
            steps.accept(migration);
            assertThat(migration.violations())
                    .as("the violations in %s", folder.resolve("steps.log"))
                    .isEmpty();
        }
    }
}
