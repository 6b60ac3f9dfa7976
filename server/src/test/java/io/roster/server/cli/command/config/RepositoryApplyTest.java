// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies and imports real Git repositories. */
@Tag("commands")
class RepositoryApplyTest {

    private static ConfigServer server;

    private Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = new ConfigServer(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void isolate(@TempDir Path temporary) {
        folder = temporary;
        server.nextNamespace();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "config/"})
    void anUninitializedSubmodulePrunesNothing(String directory) throws Exception {
        shopWithSubmodule(directory);
        git("clone shop clone");
        git("-C shop worktree add ../worktree");
        git("-C shop archive --output=../shop.tar HEAD");
        Files.createDirectory(folder.resolve("unpacked"));
        run(List.of("tar", "-xf", "shop.tar", "-C", "unpacked"), Map.of(), 0);

        write("worktree/" + directory + "PAY/README.md", "left by somebody");
        for (String checkout : List.of("clone/", "worktree/", "unpacked/")) {
            write(checkout + directory + "PAY/.DS_Store", "left by a file manager");
            assertThat(apply(1, checkout + directory + " --prune"))
                    .contains("PAY is a submodule", "git submodule update");
            apply(1, checkout + directory + " --prune --dry-run --overwrite --force");
            assertThat(apply(0, checkout + directory)).contains("PAY is a submodule", "No changes.");
        }
        assertThat(all()).contains("fees.yaml");

        Files.delete(folder.resolve("clone/" + directory + "PAY/.DS_Store"));
        git("-C clone submodule update --init");
        Files.delete(folder.resolve("clone/" + directory + "PAY/fees.yaml"));
        assertThat(apply(0, "clone/" + directory + " --prune")).contains("Applied 1 change");
    }

    @Test
    void aRemovedSubmoduleIsPruned() throws Exception {
        shopWithSubmodule("");
        git("clone shop clone");
        git("-C clone rm PAY");

        apply(0, "clone --prune");
        assertThat(all()).doesNotContain("fees.yaml");
    }

    @Test
    void aSubmoduleWithoutConfigurationsIsNoObstacle() throws Exception {
        repository("pay", "fees.yaml");
        repository("shop", "a.yaml", "b.yaml");
        git("-C shop submodule add ../pay docs");
        git("-C shop submodule add ../pay .ci");
        git("-C shop commit -m submodules");
        git("clone shop clone");
        apply(0, "clone --prune");

        Files.delete(folder.resolve("clone/b.yaml"));
        assertThat(apply(1, "clone --prune")).contains("docs", ".rosterignore");
        write("clone/.rosterignore", "docs/");
        assertThat(apply(0, "clone --prune")).contains("Applied 1 change");
    }

    @Test
    void aSparseSubmodulePrunesNothing() throws Exception {
        shopWithSubmodule("");
        git("-C shop/PAY sparse-checkout set --no-cone /other");

        assertThat(apply(1, "shop --prune")).contains("fees.yaml", "sparse checkout");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sparse-checkout set --cone config/SHIP",
                "sparse-checkout set --cone --sparse-index config/SHIP",
                "sparse-checkout set --no-cone /* !fees.yaml",
                "sparse-checkout set --cone config/SHIP;update-index --index-version 4",
                "sparse-checkout set --cone config/SHIP;update-index --split-index",
                "update-index --split-index;sparse-checkout set --cone config/SHIP"
            })
    void aSparseCheckoutPrunesNothing(String commands) throws Exception {
        repository("shop", "config/a.yaml", "config/PAY/fees.yaml", "config/SHIP/rates.yaml");
        apply(0, "shop/config");
        git("-C shop worktree add ../worktree");

        for (String checkout : List.of("worktree", "shop")) {
            apply(0, "shop/config --prune");
            for (String command : commands.split(";", -1)) {
                git("-C " + checkout + ' ' + command);
            }
            assertThat(apply(1, checkout + "/config --prune")).contains("sparse checkout");
        }
        assertThat(all()).contains("fees.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sha1", "sha256"})
    void aCompleteDirectoryOfASparseCheckoutPrunesAfterItsLastFileWasDeleted(String hash) throws Exception {
        git("init --object-format=" + hash + " shop");
        repository("shop", "config/a.yaml", "config/PAY/fees.yaml", "config-old/b.yaml", "src/main.c");
        git("-C shop sparse-checkout set config");
        apply(0, "shop/config");

        Files.delete(folder.resolve("shop/config/PAY/fees.yaml"));
        assertThat(apply(0, "shop/config --prune")).contains("Applied 1 change");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "4"})
    void aSplitIndexIsReadWithItsChanges(String version) throws Exception {
        repository("pay", "fees.yaml");
        repository("shop", "config/a.yaml", "config/b.yaml", "config/SHIP/c.yaml", "src/main.c");
        for (int i = 0; i < 200; i++) {
            write("shop/app/" + i, "The bitmaps of the index have runs of equal words.");
        }
        git("-C shop submodule add ../pay config/PAY");
        git("-C shop add .");
        git("-C shop commit -m more");
        apply(0, "shop/config");
        git("-C shop config splitIndex.maxPercentChange 100");
        git("-C shop update-index --index-version " + version);
        git("-C shop update-index --split-index");

        git("-C shop sparse-checkout set --cone config");
        git("-C shop rm config/b.yaml");
        assertThat(apply(0, "shop/config --prune")).contains("Applied 1 change");
        git("-C shop rm config/PAY");
        assertThat(apply(0, "shop/config --prune")).contains("Applied 1 change");
        git("-C shop sparse-checkout set --no-cone /config/a.yaml");
        assertThat(apply(1, "shop/config --prune")).contains("c.yaml is omitted by a sparse checkout");
    }

    @Test
    void aDamagedIndexPrunesNothing() throws Exception {
        repository("shop", "a.yaml", "b.yaml");
        apply(0, "shop");
        Files.delete(folder.resolve("shop/b.yaml"));
        write("shop/.git/index", "DIRC");

        assertThat(apply(1, "shop --prune")).contains("index", "cannot be read");
    }

    @Test
    void noGitProgramIsNeeded() throws Exception {
        shopWithSubmodule("");
        git("clone shop clone");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.roster.server.cli.Main"));
        command.addAll(server.arguments("admin", "config apply clone --prune --owner shop"));

        assertThat(run(command, Map.of("PATH", folder + File.separator + "nothing"), 1))
                .contains("PAY is a submodule");
    }

    @Test
    void theUsualFilesOfARepositoryAreSkipped() throws Exception {
        repository("shop", "a.yaml", "LICENSE", "README_CN.adoc", "CHANGELOG.md", "Jenkinsfile", "NOTICE/a.yaml.bak");
        write("shop/NOTICE/b.yaml", "b: 1");
        write("shop/Dockerfile", "");

        assertThat(apply(0, "shop")).contains("Applied 2 changes", "skipped", "LICENSE");
        server.nextNamespace();
        server.run(0, "config import " + folder.resolve("shop"));
        assertThat(all()).contains("a.yaml", "b.yaml").doesNotContain("LICENSE", ".md", "file", ".bak");
    }

    @ParameterizedTest
    @CsvSource({
        "--prefix=shop-main/ HEAD, a.yaml, DEFAULT_GROUP",
        "--prefix=shop-main/ HEAD:config, config/a.yaml, DEFAULT_GROUP",
        "--prefix=shop/ HEAD:config, config/a.yaml config/PAY/b.yaml, DEFAULT_GROUP",
        "--prefix=shop-new-prices/ HEAD, a.yaml README.md, DEFAULT_GROUP",
        "HEAD, orders/a.yaml, orders",
        "HEAD, PAY/a.yaml PAY/README.md, PAY"
    })
    void aZipFileOfGitIsImportedLikeItsDirectory(String arguments, String files, String group) throws Exception {
        repository("shop", files.split(" ", -1));
        git("-C shop archive --output=../shop.zip " + arguments);

        server.run(0, "config import " + folder.resolve("shop.zip"));
        assertThat(all()).containsPattern(group + " +a.yaml").doesNotContain("shop", "README");
    }

    @Test
    void whatAnEarlierImportOfAZipFilePublishedKeepsBeingImported() throws Exception {
        repository("shop", "a.yaml", "Dockerfile", "LICENSE");
        git("-C shop archive --prefix=shop-main/ --output=../shop.zip HEAD");

        server.put("Dockerfile", "first");
        server.run(0, "config import --existing replace --group DEFAULT_GROUP " + folder.resolve("shop.zip"));
        assertThat(server.run(0, "config get Dockerfile")).startsWith("a: 1");
        assertThat(all()).doesNotContain("LICENSE");

        server.nextNamespace();
        server.put("-g shop-main a.yaml", "a: 0");
        assertThat(server.run(0, "config import --existing replace " + folder.resolve("shop.zip")))
                .contains("shop-main/ is read as a group");
        assertThat(server.run(0, "config get -g shop-main a.yaml")).startsWith("a: 1");
    }

    @Test
    void theConfigurationOfASkippedFileIsPrunedOnlyIfTheIgnoreFileNamesIt() throws Exception {
        write("shop/a.yaml", "a: 1");
        write("shop/Jenkinsfile", "first");
        write("shop/.rosterignore", "!Jenkinsfile");
        apply(0, "shop");
        server.run(0, "call SetQuota {\"namespace\":\"" + server.namespace() + "\",\"configs\":2}");
        write("shop/LICENSE", "never published");
        assertThat(apply(0, "shop --prune")).contains("No changes.");

        write("shop/.rosterignore", "");
        write("shop/a.yaml", "a: 2");
        assertThat(apply(1, "shop --prune --overwrite --force"))
                .contains("nothing was changed: --prune would delete DEFAULT_GROUP/Jenkinsfile", "!Jenkinsfile");
        assertThat(server.run(0, "config get a.yaml")).isEqualTo("a: 1");
        assertThat(apply(0, "shop")).contains("skipped", "Jenkinsfile", "Applied 1 change");
        assertThat(server.run(0, "config get Jenkinsfile")).isEqualTo("first");

        write("shop/.rosterignore", "Jenkinsfile");
        assertThat(apply(0, "shop --prune")).contains("Applied 1 change");
        assertThat(all()).doesNotContain("Jenkinsfile");
    }

    @Test
    void anIgnoreFileExcludesAndIncludes() throws Exception {
        repository("shop", "a.yaml", "b.yaml", "LICENSE");
        apply(0, "shop");
        write("shop/scripts/deep/blank name", "");
        write("shop/.rosterignore", "scripts/\nb.yaml\n!LICENSE\n");

        assertThat(apply(0, "shop --prune")).contains("Applied 2 changes");
        assertThat(all()).contains("LICENSE").doesNotContain("b.yaml");
        server.nextNamespace();
        server.run(0, "config import " + folder.resolve("shop"));
        assertThat(all()).contains("LICENSE").doesNotContain("b.yaml");
    }

    @Test
    void anUnpackedExportAndADumpInADirectoryImportWhole() throws Exception {
        write("export/G/LICENSE", "1");
        write("export/.metadata.yml", "metadata: [{group: G, dataId: LICENSE}]");
        write("dump/nacos.sql", "INSERT INTO config_info (data_id, group_id, content) VALUES ('dumped', 'G', '1');");

        server.run(0, "config import " + folder.resolve("export"));
        server.run(0, "config import --group OTHER " + folder.resolve("dump"));
        assertThat(all()).contains("LICENSE").containsPattern("OTHER +dumped").doesNotContain("nacos.sql");
    }

    private void shopWithSubmodule(String directory) throws Exception {
        repository("pay", "fees.yaml");
        repository("shop", directory + "app.yaml");
        git("-C shop submodule add ../pay " + directory + "PAY");
        git("-C shop commit -m submodule");
        apply(0, "shop/" + directory);
    }

    private void repository(String name, String... files) throws Exception {
        for (String file : files) {
            write(name + '/' + file, "a: 1\n");
        }
        git("init " + name);
        git("-C " + name + " add .");
        git("-C " + name + " commit -m first");
    }

    private void git(String arguments) throws Exception {
        String settings = "-c user.name=Test -c user.email=test@example.com -c protocol.file.allow=always ";
        run(
                List.of(("git " + settings + arguments).split(" ", -1)),
                Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"),
                0);
    }

    private String run(List<String> command, Map<String, String> variables, int exitCode) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        // A hook of Git that runs the tests passes on its own repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isEqualTo(exitCode);
        return output;
    }

    private String apply(int exitCode, String arguments) {
        return server.run(exitCode, "config apply --owner shop " + folder + '/' + arguments);
    }

    private static String all() {
        return server.run(0, "config list");
    }

    private void write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
