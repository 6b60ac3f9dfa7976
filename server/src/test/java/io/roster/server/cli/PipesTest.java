// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each file argument works with {@code -} and with a pipe. {@link ArgumentsTest} requires a use of each here. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PipesTest {

    /** Each line begins with the command. In it, FILE is the argument, and COUNT is new for each run. */
    static final List<Use> READS = List.of(
            new Use("config put FILE", "config put new-COUNT.yaml FILE", "broken.yaml", "line 1, column 5"),
            new Use("rollout start FILE", "rollout start a.yaml FILE", "broken.yaml", "line 1, column 5"),
            new Use("config diff FROM", "config diff a.yaml FILE", "other.yaml", "+a: 2"),
            new Use("config diff TO", "config diff a.yaml 0 FILE", "other.yaml", "+a: 2"),
            new Use("config import FILE", "config import FILE --dry-run", "all.zip", "unchanged"),
            new Use("secret reseal FILE", "secret reseal FILE --dry-run", "sealed.yaml", "reseal 1 of 1"),
            new Use("verify-backup FILE", "verify-backup FILE", "good.backup", "is a complete backup"),
            new Use("restore FILE", "restore FILE --data-dir=restored-COUNT", "good.backup", "2 configurations"),
            new Use("--token-file", "config get a.yaml --token-file=FILE", "nobody.token", "permission denied"),
            new Use("--cert", "status --cert=FILE --key=other.yaml", "client.pem", "contains no private key"),
            new Use("--key", "status --cert=client.pem --key=FILE", "foreign.key", "does not match"),
            new Use("--ca", "status --ca=FILE", "other.yaml", "expected: certificates in PEM"));

    /** The sample is the command that reads what was written. */
    static final List<Use> WRITES = List.of(
            new Use("config get --to", "config get a.yaml --to=FILE", "config diff a.yaml FILE --json", "--json"),
            new Use("config export FILE", "config export FILE", "config import FILE --dry-run", "unchanged"),
            new Use("download-backup FILE", "download-backup FILE", "verify-backup FILE", "2 configurations"),
            new Use("backup FILE", "backup FILE --data-dir=data", "verify-backup FILE", "2 configurations"));

    private Path folder;
    private RosterServer server;
    private Map<String, String> variables;
    private CommandProcess commands;
    private int count;

    /** @param expected a part of the output that only the whole content causes */
    record Use(String argument, String line, String sample, String expected) {}

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        ApiToken admin = ApiToken.random();
        ApiToken nobody = ApiToken.random();
        new UsersText()
                .token(admin, "admin", "operate * +secrets")
                .token(nobody, "stranger", "read other")
                .in(folder.resolve("users.json"));
        write("admin.token", admin.secret());
        write("nobody.token", nobody.secret());
        write("broken.yaml", "a: [");
        write("other.yaml", "a: 2\n");
        TestCertificates authority = new TestCertificates("Roster tests");
        authority.issue("CN=client").certificateIn(folder.resolve("client.pem"));
        authority.issue("CN=foreign").keyIn(folder.resolve("foreign.key"));
        String oldKey = SecretKeys.newKey();
        startServer(oldKey, admin);
        write("sealed.yaml", "a: " + works("secret seal a.yaml <other.yaml").out());
        stop();
        startServer(SecretKeys.newKey() + '\n' + oldKey, admin);
        works("config put a.yaml");
        works("config put b.yaml");
        works("config export all.zip");
        works("download-backup good.backup");
    }

    @AfterAll
    void stop() {
        commands.close();
        server.close();
    }

    static Stream<Use> reads() {
        return READS.stream();
    }

    static Stream<Use> writes() {
        return WRITES.stream();
    }

    @ParameterizedTest
    @MethodSource("reads")
    void aCommandReadsAFileStandardInputAndAPipeAlike(Use use) throws Exception {
        Result fromFile = commands.run(line(use.line(), use.sample()));
        Result fromInput = commands.run(line(use.line(), "-") + " <" + use.sample());
        String pipe = pipe();
        Process writer = shell("cat " + use.sample() + " > " + pipe);
        try {
            for (Result result : List.of(fromFile, fromInput, commands.run(line(use.line(), pipe)))) {
                assertThat(result.out() + result.err()).contains(use.expected());
                assertThat(result.exitCode()).isEqualTo(fromFile.exitCode());
            }
        } finally {
            writer.destroyForcibly();
        }
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aCommandWritesNothingElseToStandardOutputOrAPipe(Use use) throws Exception {
        works(line(use.line(), "-") + " >printed");
        assertThat(folder.resolve("-")).doesNotExist();
        String pipe = pipe();
        Process reader = shell("exec cat " + pipe + " > piped");
        try {
            works(line(use.line(), pipe));
            assertThat(reader.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            reader.destroyForcibly();
        }
        for (String written : List.of("printed", "piped")) {
            Result result = works(line(use.sample(), written));
            assertThat(result.out() + result.err()).contains(use.expected());
        }
    }

    @Test
    void aShellPipesABackupIntoARestoreAndLeavesNoCopy() throws Exception {
        Files.createDirectory(folder.resolve("tmp"));
        Process pipeline = shell("""
            roster() { "$JAVA" -Xmx128m -XX:TieredStopAtLevel=1 -Xlog:disable -Djava.io.tmpdir=tmp %s "$@"; }
            roster download-backup /dev/fd/1 | roster restore /dev/stdin --data-dir=copy
            roster download-backup - > /dev/full; echo "a full disk gives $?"
            yes | roster verify-backup -
            """.formatted(Main.class.getName()));

        assertThat(pipeline.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(folder.resolve("shell.log"))
                .content()
                .contains(
                        "restored",
                        "2 configurations",
                        "a full disk gives 1",
                        "standard input: not a snapshot or backup");
        assertThat(folder.resolve("tmp")).isDirectoryNotContaining("glob:**/roster-*");
    }

    @Test
    void aBackupThatAPipeHasCutIsRejectedUnderItsOwnName() throws IOException {
        byte[] whole = Files.readAllBytes(folder.resolve("good.backup"));
        Files.write(folder.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));

        Result result = commands.run("restore - --data-dir=never <cut");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("standard input", "bytes after its header");
        assertThat(folder.resolve("never/durable")).doesNotExist();
    }

    @Test
    void resealFiltersStandardInput() throws IOException {
        String before = Files.readString(folder.resolve("sealed.yaml"));

        String after = works("secret reseal - <sealed.yaml").out();

        assertThat(after).matches("a: roster-sealed\\S+\n").isNotEqualTo(before);
        assertThat(works("secret reseal - <other.yaml").out()).isEqualTo("a: 2\n");
        assertThat(commands.run("secret reseal - sealed.yaml").err()).contains("the only file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"config put c.yaml", "secret seal a.yaml", "user set ann", "config import -"})
    void standardInputServesOnlyOneArgument(String line) {
        Result result = commands.run(line + " --token-file=- <admin.token");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("Two arguments would read standard input");
    }

    @Test
    void whatNeedsMoreThanAStreamSaysSo() {
        assertThat(commands.run("config apply -").err()).contains("standard input is not a directory");
        assertThat(commands.run("config get a.yaml --to=- --exec=true").err())
                .contains("--exec needs a non-empty command, and needs --to with a regular file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "audit --since=",
                "migrate writes --since=",
                "migrate undo --since=",
                "why shop 127.0.0.1:1 --at="
            })
    void eachTimeTakesTheSameFormsAndWarnsOfTheFuture(String line) {
        assertThat(commands.run(line + Instant.now().plus(Duration.ofHours(9))).err())
                .containsPattern("warning: --(since|at): .* is in the future");
        for (String past : List.of("2h", "2020-03-01", "2020/03/01", "2020-03-01T14:03", "1583067780")) {
            assertThat(commands.run(line + past).err()).as(past).doesNotContain("future", past);
        }
        Result invalid = commands.run(line + "soon");
        assertThat(invalid.exitCode()).isEqualTo(1);
        assertThat(invalid.err()).contains("soon (expected: ");
    }

    private void startServer(String keys, ApiToken token) throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.USERS, folder.resolve("users.json"))
                .set(Setting.SECRET_KEYS, write("keys", keys))
                .start();
        variables = Map.of("ROSTER_SERVER", "127.0.0.1:" + server.port(), "ROSTER_TOKEN", token.secret());
        commands = new CommandProcess(folder, variables);
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    private String line(String form, String file) {
        return form.replace("FILE", file).replace("COUNT", String.valueOf(++count));
    }

    private Result works(String line) {
        Result result = commands.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result;
    }

    private String pipe() throws IOException, InterruptedException {
        String name = "pipe-" + ++count;
        assertThat(shell("mkfifo " + name).waitFor()).isZero();
        return name;
    }

    private Process shell(String script) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("shell.log").toFile());
        shell.environment().keySet().removeIf(name -> name.startsWith("ROSTER_"));
        shell.environment().putAll(variables);
        shell.environment().put("XDG_CONFIG_HOME", folder.toString());
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        shell.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        return shell.start();
    }
}
