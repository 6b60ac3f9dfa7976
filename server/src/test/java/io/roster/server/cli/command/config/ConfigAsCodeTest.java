// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apply, diff and conditional put, from the command to the Raft log. */
@Tag("commands")
@Tag("gate")
class ConfigAsCodeTest {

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

    @Test
    void aDryRunShowsTheDifferencesAndUnchangedFilesMakeNoRevision() throws IOException {
        applyTwoFiles();
        String before = all();
        assertThat(apply(0, "one")).contains("No changes.");
        apply(0, "one --dry-run");
        write("one/a.yaml", "a: 2\n");
        assertThat(apply(3, "one --dry-run")).contains("a.yaml", "1 change").doesNotContain("a: 1", "a: 2");
        assertThat(apply(3, "one --dry-run --diff")).contains("-a: 1\n+a: 2\n").doesNotContain("b: 1");
        assertThat(apply(3, "one --dry-run --no-diff") + apply(3, "one --dry-run --no-diff --json"))
                .doesNotContain("a: 1", "a: 2");
        assertThat(all()).isEqualTo(before);

        String unchanged = server.run(0, "config get b.yaml -g PAY --json");
        assertThat(apply(0, "one --diff -m abc123")).contains("-a: 1\n+a: 2\n", "Applied 1 change");
        assertThat(server.run(0, "config get a.yaml --json")).contains("a: 2", "abc123", "\"type\":\"yaml\"");
        assertThat(server.run(0, "config get b.yaml -g PAY --json")).isEqualTo(unchanged);
    }

    @Test
    void aDryRunOfAnImportShowsNamesAndCountsAndTheDifferencesOnRequest() throws IOException {
        applyTwoFiles();
        write("one/a.yaml", "a: 2\n");
        write("one/c.yaml", "c: 1\n");
        String line = "config import --dry-run --existing replace " + folder.resolve("one");

        assertThat(server.run(0, line))
                .contains("a.yaml", "Dry run: 1 added, 1 replaced, 1 unchanged.")
                .doesNotContain("a: 1", "a: 2");
        assertThat(server.run(0, line + " --diff"))
                .contains("-a: 1\n+a: 2\n", "--- /dev/null", "+c: 1\n")
                .doesNotContain("b: 1");
    }

    @Test
    void aBrokenFileOrAQuotaStopsEverything() throws IOException {
        applyTwoFiles();
        String before = all();
        write("one/a.yaml", "a: 2\n");
        write("one/z.json", "{");
        apply(1, "one --dry-run");
        assertThat(apply(1, "one")).containsPattern("z.json .*--force");
        call("SetQuota {'namespace':'%s','configs':2}");
        assertThat(apply(1, "one --force")).contains("exhausted");
        assertThat(apply(1, "one --force --dry-run")).contains("exhausted");
        assertThat(server.run(1, "config import --force --dry-run --existing replace " + folder.resolve("one")))
                .contains("exhausted");
        assertThat(all()).isEqualTo(before);

        Files.delete(folder.resolve("one/PAY/b.yaml"));
        assertThat(apply(3, "one --force --prune --dry-run --diff")).contains("@@ -0,0 +1,1 @@", "@@ -1,1 +0,0 @@");
        assertThat(apply(0, "one --force --prune")).contains("Applied 3 changes");
    }

    @Test
    void aRecreatedNamespaceHasNoOwners() throws IOException {
        write("one/plain", "a");
        for (int round = 0; round < 2; round++) {
            server.run(0, "namespace create " + server.namespace());
            assertThat(apply(0, "one")).contains("plain: the syntax was not checked", "Applied 1 change");
            server.run(0, "config delete plain");
            call("DeleteNamespace {'id':'%s'}");
        }
    }

    @Test
    void anExportWithUncheckedTextImportsAgain() throws IOException {
        server.put("a.json --type text", "{unquoted}");
        server.run(0, "config export " + folder.resolve("all.zip"));
        server.nextNamespace();

        assertThat(server.run(0, "config import " + folder.resolve("all.zip"))).contains("not valid json");
    }

    @Test
    void withoutDiffsNoErrorQuotesASecret() throws IOException {
        write("one/a.yaml", "password: *SECRET");
        write("one/b.yaml", "password: !SECRET x");
        write("one/c.json", "{\"password\": SECRET}");

        assertThat(apply(1, "one") + apply(1, "one --json"))
                .contains("line 1, column 11")
                .doesNotContain("SECRET");
        String line = "config import --dry-run " + folder.resolve("one");
        assertThat(server.run(1, line) + server.run(1, line + " --json"))
                .contains("line 1, column 11")
                .doesNotContain("SECRET");
        assertThat(server.run(1, line + " --json --diff")).contains("SECRET");
    }

    @Test
    void manualChangesStopAnApplyAfterARestartAndWithoutHistory() throws IOException {
        applyTwoFiles();
        server.put("a.yaml", "a: hotfix\n");
        server.run(0, "config delete b.yaml -g PAY");
        server.restart();
        write("one/c.yaml", "c: 1\n");
        String before = all();

        apply(3, "one --dry-run");
        assertThat(apply(1, "one --force --take-over --diff"))
                .contains("-a: hotfix", "changed since the last apply", "by admin", "deleted since the last apply");
        assertThat(all()).isEqualTo(before);
        assertThat(apply(0, "one --overwrite")).contains("Applied 3 changes");
    }

    @Test
    void aManualChangeThatTheFileHasTooIsAdoptedWithoutARevision() throws IOException {
        server.put("a.yaml", "a: 0\n");
        write("one/a.yaml", "a: 1\n");
        assertThat(apply(1, "one")).contains("published without apply");
        for (String manual : List.of("a: first\n", "a: second\n")) {
            server.put("a.yaml", manual);
            write("one/a.yaml", manual);
            String before = all();
            assertThat(apply(0, "one --json")).doesNotContain("\"revision\"");
            assertThat(all()).isEqualTo(before);
            write("one/a.yaml", "a: next\n");
            apply(0, "one");
        }
    }

    @Test
    void pruningDeletesOnlyWhatTheDirectoryOwnsAndHasApplied() throws IOException {
        applyTwoFiles();
        server.put("manual.yaml", "m: 1\n");
        write("other/one/c.yaml", "c: 1\n");
        apply(0, "other/one --prune");
        Files.delete(folder.resolve("one/a.yaml"));
        assertThat(apply(0, "one")).containsPattern("a.yaml +orphaned");
        server.put("a.yaml", "a: hotfix\n");
        apply(1, "one --prune");
        apply(0, "one --prune --overwrite");
        assertThat(all()).contains("\"manual.yaml", "\"b.yaml", "\"c.yaml").doesNotContain("\"a.yaml");

        server.put("a.yaml", "a: 1\n");
        assertThat(apply(0, "one --prune")).contains("No changes.");
    }

    @Test
    void anEmptyOrWrongDirectoryPrunesNothing() throws IOException {
        write("one/a.yaml", "a: 1\n");
        apply(0, "one --owner shop");
        String before = all();
        write("wrong/.keep", "");
        assertThat(apply(1, "wrong --owner shop --prune")).contains("no configurations");
        write("wrong/x.yaml", "x: 1\n");
        assertThat(apply(1, "wrong --owner shop --prune --overwrite")).contains("would delete all");
        assertThat(all()).isEqualTo(before);
    }

    @Test
    void aMovedFileNeedsATakeOverAndIsThenSafeFromItsFormerOwner() throws IOException {
        applyTwoFiles();
        write("two/a.yaml", "a: 1\n");
        assertThat(apply(1, "two --overwrite")).contains("its owner is");
        apply(0, "two --take-over");
        Files.delete(folder.resolve("one/a.yaml"));
        assertThat(apply(0, "one --prune")).contains("No changes.");
    }

    @Test
    void checkoutsOfOneRepositoryAreOneOwnerWithoutTheirCredentials() throws IOException {
        write("ci/.git/config", "[remote \"origin\"]\n\turl = https://ci:secret@Git.example:8443/shop/deploy.git\n");
        write("laptop/.git/config", "[core]\r\n[remote \"origin\"]\r\n\turl = git@git.example:shop/deploy\r\n");
        write("laptop/.git/worktrees/w/commondir", "../..\n");
        write("worktree/.git", "gitdir: ../laptop/.git/worktrees/w\n");
        for (String checkout : List.of("ci", "laptop", "worktree")) {
            write(checkout + "/config/a.yaml", "from: " + checkout);
            assertThat(apply(0, checkout + "/config/. --json")).contains("\"git.example/shop/deploy:/config\"");
        }
        assertThat(apply(0, "ci/config -g OTHER --prune")).contains("Applied 1 change");
    }

    @Test
    void twoAppliesAtOnceNeverLeaveAMixOfBoth() throws IOException {
        for (String name : List.of("base/a", "base/b", "left/b", "right/a")) {
            write(name, "0");
        }
        write("left/a", "1");
        write("right/b", "1");
        for (int round = 0; round < 10; round++) {
            apply(0, "base --owner shop");
            String line = "config apply --owner shop " + folder;
            CompletableFuture<?> left = CompletableFuture.runAsync(() -> server.attempt("admin", line + "/left"));
            server.attempt("admin", line + "/right");
            left.join();
            assertThat(server.run(0, "config get a") + server.run(0, "config get b"))
                    .isIn("10", "01");
        }
    }

    @Test
    void theLoserOfTwoAppliesIsToldToRepeatIt() throws IOException {
        write("left/a", "left");
        write("right/a", "right");
        write("base/a", "base");
        String line = "config apply --owner shop " + folder;
        String errors = "";
        for (int round = 0; round < 200 && errors.isEmpty(); round++) {
            apply(0, "base --owner shop");
            var left = CompletableFuture.supplyAsync(() -> server.attempt("admin", line + "/left"));
            errors = Stream.of(server.attempt("admin", line + "/right"), left.join())
                    .filter(result -> result.exitCode() != 0)
                    .map(result -> result.err())
                    .collect(Collectors.joining());
        }
        assertThat(errors)
                .contains("aborted: nothing was applied: another apply or change happened at the same time", "Repeat");
    }

    @Test
    void aRunningRolloutIsNeverEnded() throws IOException {
        applyTwoFiles();
        server.run(0, "rollout start a.yaml --detach " + server.file("a: 2\n"));
        write("one/c.yaml", "c: 1\n");
        assertThat(apply(0, "one")).contains("a rollout of different content is running");
        Files.delete(folder.resolve("one/a.yaml"));
        assertThat(apply(1, "one --prune --overwrite")).contains("a rollout is running");
        write("one/a.yaml", "a: 2\n");
        assertThat(apply(1, "one --overwrite --force")).contains("a rollout is running");

        server.run(0, "rollout finish a.yaml");
        assertThat(apply(0, "one")).contains("No changes.");
    }

    @Test
    void canaryVersionsAndEncryptedContentsAreProtected() throws IOException {
        applyTwoFiles();
        call("Publish {'key':{'namespace':'%s','dataId':'a.yaml'},'content':'x','gray':'g','rule':{'percent':100}}");
        server.run(0, "config diff a.yaml " + folder.resolve("one/a.yaml"));
        Files.delete(folder.resolve("one/a.yaml"));
        assertThat(apply(1, "one --prune")).contains("gray versions");

        call("Publish {'key':{'namespace':'%s','dataId':'cipher-c'},'content':'AAAA','encryptedDataKey':'k'}");
        write("one/cipher-c", "hunter2");
        assertThat(apply(1, "one --overwrite --force")).contains("encrypted").doesNotContain("hunter2");
    }

    @Test
    void aChildNamespaceNeverChangesItsParent() throws IOException {
        server.run(0, "namespace create " + server.namespace());
        applyTwoFiles();
        String before = all();
        String parent = server.nextNamespace();
        server.run(0, "namespace create " + server.namespace() + " --parent " + parent);
        server.run(0, "config diff a.yaml " + folder.resolve("one/a.yaml"));
        Path file = write("one/a.yaml", "a: child\n");
        assertThat(apply(0, "one")).contains("place of the inherited", "Applied 2 changes");
        Files.delete(file);
        assertThat(apply(0, "one --prune")).contains("inherited configuration takes its place");
        assertThat(apply(0, "one --prune")).contains("No changes.");
        assertThat(apply(3, "one --prune --dry-run -n " + parent)).contains("other namespaces inherit it");
        assertThat(server.run(0, "config list --json -n " + parent)).isEqualTo(before);
    }

    @Test
    void eachConfigurationNeedsItsPermission() throws IOException {
        applyTwoFiles();
        String before = all();
        String line = "config apply --prune " + folder.resolve("one");
        Path file = write("one/a.yaml", "a: 2\n");
        server.run("reader", 3, line + " --dry-run");
        assertThat(server.run("reader", 1, line)).contains("permission denied");
        assertThat(server.run("pay", 1, line + " --dry-run")).contains("permission denied");
        Files.delete(file);
        assertThat(server.run("pay", 0, line)).contains("never pruned").doesNotContain("a.yaml");
        assertThat(all()).isEqualTo(before);
    }

    @Test
    void aFileIsComparedWithTheCurrentVersion() throws IOException {
        String diff = "config diff a.yaml " + write("a", "a: 1\n");
        assertThat(server.run(3, diff)).contains("+a: 1", "does not exist");
        server.put("a.yaml", "a: 1\n");
        assertThat(server.run(0, diff)).isEmpty();
        String revision = server.put("a.yaml", "a: 1\r\n");
        assertThat(server.run(3, diff)).contains("Line endings: CRLF in revision " + revision + ", LF in ");
        assertThat(server.run(3, "config diff a.yaml " + revision + ' ' + write("a", "a: 2\r\n")))
                .contains("-a: 1\n+a: 2\n");
    }

    @Test
    void aConditionalPutNeverReplacesAnotherRevision() throws IOException {
        String first = server.put("a.yaml --if-revision 0", "a: 1");
        server.put("a.yaml --if-revision " + first, "a: 2");
        for (String stale : List.of("0", first)) {
            assertThat(server.run(1, "config put a.yaml " + server.file("a: 3") + " --if-revision " + stale))
                    .contains("aborted");
        }
        assertThat(server.run(0, "config get a.yaml")).isEqualTo("a: 2");
    }

    @Test
    void aWrittenFileIsPrivateOrKeepsItsModeAndItsLink() throws IOException {
        Path file = folder.resolve("file");
        server.put("a.yaml", "a: 1");
        server.run(0, "config get a.yaml --to " + file);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);
        Path opened = Files.createLink(folder.resolve("opened"), file);
        server.put("a.yaml", "a: 2");

        assertThat(server.run(1, "config get a.yaml --exec false --to " + link)).contains("exited with 1");
        assertThat(file).hasContent("a: 1");
        server.run(0, "config get a.yaml --to " + link);
        server.run(1, "config get missing --to " + link);
        assertThat(file).hasContent("a: 2");
        assertThat(opened).hasContent("a: 1");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(server.run(1, "config get a.yaml --to " + folder)).contains("not a regular file");
    }

    private void applyTwoFiles() throws IOException {
        write("one/a.yaml", "a: 1\n");
        write("one/PAY/b.yaml", "b: 1\n");
        apply(0, "one");
    }

    private String apply(int exitCode, String arguments) {
        return server.run(exitCode, "config apply " + folder + '/' + arguments);
    }

    private static String all() {
        return server.run(0, "config list --json");
    }

    private static void call(String request) {
        server.run(0, "call " + request.replace("%s", server.namespace()).replace('\'', '"'));
    }

    private Path write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
