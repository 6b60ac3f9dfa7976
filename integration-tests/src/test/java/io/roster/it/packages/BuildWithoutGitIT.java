// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import io.roster.server.storage.warmstart.UpgradeSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds from source archives have no commit, and must still differ, so that a server notices an upgrade. */
@Tag("packages")
class BuildWithoutGitIT {

    @TempDir
    private Path sources;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server/src/main/java/io/roster/server/RosterServer.java",
                "server/registry/src/main/java/io/roster/server/node/RegistryNode.java"
            })
    void onlyChangedSourcesCountAsAnUpgrade(String changed, @TempDir Path data) throws Exception {
        Packages.run(
                        Document.ROOT,
                        "tar -c $(git ls-files mvnw .mvn '*pom.xml') server/src/main server/*/src/main"
                                + " | tar -x -C " + sources)
                .succeeded();
        Path copy = data.resolve("registry.before-upgrade");
        UpgradeSnapshot.keep(data, versionOfBuild());
        Files.writeString(data.resolve("registry.snapshot"), "saved by the first build");

        UpgradeSnapshot.keep(data, versionOfBuild());

        assertThat(copy).doesNotExist();

        Files.writeString(sources.resolve(changed), "// Changed.\n", StandardOpenOption.APPEND);
        UpgradeSnapshot.keep(data, versionOfBuild());

        assertThat(copy).hasContent("saved by the first build");
    }

    /** Runs only the first phase of the build, which names it. */
    private String versionOfBuild() throws Exception {
        Packages.run(sources, "./mvnw -B -q --offline --non-recursive initialize")
                .succeeded();
        String build = Files.readString(sources.resolve("target/commit"));
        assertThat(build).matches("without-git\\.[0-9a-f]{12}");
        return Packages.VERSION + '+' + build;
    }
}
