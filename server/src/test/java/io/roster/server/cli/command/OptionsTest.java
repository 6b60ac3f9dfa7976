// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.command.OptionWalk.Run;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** No command that asks a server ignores an option in silence. A new command needs a line in {@code forms.txt}. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OptionsTest {

    private static final long HOUR_MS = 3_600_000;

    /** For the options that would reject the value 7, or may have it by default. */
    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry("--ca", "ca.pem"),
            Map.entry("--token-file", "unknown.token"),
            Map.entry("--at", "2026-03-01T14:03:12"),
            Map.entry("--for", "7d"),
            Map.entry("--enabled", "false"),
            Map.entry("--metadata", "a=b"),
            Map.entry("--if-revision", "700"),
            Map.entry("--exec", "true"),
            Map.entry("--existing", "skip"),
            Map.entry("--grant", "write:test"),
            Map.entry("--to-group", "8"));

    private final Map<String, String> variables = new HashMap<>();
    private Path folder;
    private RosterServer server;
    private RosterServer source;
    private ReplayingProxy proxy;
    private CommandProcess commands;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        ApiToken token = ApiToken.random();
        Path users = new UsersText()
                .user("root", "operate *")
                .token(token, "admin", "operate * +secrets")
                .issuer("corp", folder.resolve("corp.json"))
                .in(folder.resolve("users.json"));
        // A cluster of one, so that members can be added.
        int clusterPort = Ports.free();
        Path members = Files.writeString(folder.resolve("members"), "127.0.0.1:" + clusterPort);
        server = server("here")
                .set(Setting.CLUSTER_PORT, clusterPort)
                .set(Setting.CLUSTER_MEMBERS, "file:" + members)
                .set(Setting.USERS, users)
                .set(Setting.SECRET_KEYS, Files.writeString(folder.resolve("keys"), SecretKeys.newKey()))
                .set(Setting.SELF_PRESERVATION_WINDOW, HOUR_MS)
                .start();
        source = server("source").start();
        proxy = new ReplayingProxy(server.port());
        new TestCertificates("Roster tests").certificateIn(folder.resolve("ca.pem"));
        Files.writeString(folder.resolve("unknown.token"), "unknown");
        Files.writeString(Files.createDirectory(folder.resolve("applied")).resolve("applied.yaml"), "a: 1\n");
        Files.writeString(folder.resolve("content.yaml"), "from: file\n");
        Files.writeString(
                folder.resolve("editor"), "case $1 in *unchanged*) ;; *) echo 'from: editor' > \"$1\" ;; esac");
        variables.put("ROSTER_SERVER", "127.0.0.1:" + proxy.port());
        variables.put("ROSTER_TOKEN", token.secret());
        variables.put("ROSTER_PASSWORD", "secret");
        variables.put("ROSTER_SOURCE_PASSWORD", "");
        variables.put("VISUAL", "sh editor");
        commands = new CommandProcess(folder, variables);
        register("orders", "127.0.0.9", HOUR_MS);
        // For watch with both -n and -g.
        works("register orders 127.0.0.8:1 -n 7 -g 7 --metadata roster.check=none");
    }

    @AfterAll
    void stop() throws IOException {
        commands.close();
        proxy.close();
        server.close();
        source.close();
    }

    @Test
    void eachOptionChangesTheRequestOrTheOutputOrIsWarnedOf() throws Exception {
        // The service has its full size before the first lease ends, so self-preservation protects it.
        for (long leaseMs : List.of(HOUR_MS, 2_000L)) {
            for (int host = 20; host < 40; host++) {
                register("lost", "127.0.0." + host, leaseMs);
            }
        }
        String revision = works("config put a.yaml content.yaml").out().replaceAll("\\D", "");
        for (String elsewhere : List.of("-n 7", "-g 7")) {
            // Config get --follow would wait for it.
            works("config put a.yaml --force editor " + elsewhere);
        }
        List<String> problems = new ArrayList<>();
        // A replay cannot follow the rollouts of an apply, so ApplyRolloutsTest and RolloutQueriesTest cover these.
        Set<String> accepted = new HashSet<>(Set.of(
                "config apply --rollout",
                "config apply --exclude",
                "config apply --fail-if",
                "config apply --require-start",
                "config apply --deadline"));
        accepted.addAll(List.of("undrain --ignore-not-found", "config apply --no-diff", "config copy --no-diff"));
        for (String line : forms()) {
            String form = line.replace("REVISION", revision)
                    .replace("WRITE_ID", line.contains("WRITE_ID") ? latestWrite() : "")
                    .replace("SOURCE", "nacos://127.0.0.1:" + source.port() + "?grpc=" + source.port());
            String name = nameIn(form);
            if (name.equals("held")) {
                eventually("evictions are suspended", () -> works("held").out().contains("lost"));
            }
            if (name.equals("config get")) {
                // With --follow, only the output can show the effect of --decrypt.
                Files.writeString(folder.resolve("sealed.yaml"), "a: " + sealedValue());
                works("config put a.yaml sealed.yaml");
            }
            boolean isStream = name.equals("watch");
            // The server rejects --stop while it sends no clients, so that form gets the status of the one before.
            if (!isStream && !form.endsWith("--stop")) {
                works(form);
            }
            String alias = form.replaceFirst("^migrate", "move").replaceFirst("^service list", "services");
            if (!alias.equals(form)) {
                assertThat(replay(alias)).as(alias).isEqualTo(replay(form));
            }
            problems.addAll(new OptionWalk(name, form, this::sample, isStream ? this::stream : this::replay)
                    .problems(accepted));
        }

        assertThat(String.join("\n", problems)).isEmpty();
        assertThat(names().stream()
                        .flatMap(name -> ClientCommands.parser(name).getCommandSpec().options().stream()
                                .map(option -> name + ' ' + option.longestName()))
                        // These two work only together, and ClientCertificateTest covers them.
                        .filter(each -> !each.matches(".* --(cert|key)"))
                        .filter(each -> !each.endsWith(AllNamespaces.OPTION))
                        .filter(each -> !accepted.contains(each)))
                .as("options that need a form, or an entry in VALUES")
                .isEmpty();
    }

    @Test
    void eachCommandHasAFormWithAndOneWithoutItsOptionalArguments() throws IOException {
        List<String> forms = forms();
        for (String name : names()) {
            List<PositionalParamSpec> all =
                    ClientCommands.parser(name).getCommandSpec().positionalParameters();
            assertThat(forms.stream()
                            .filter(form -> nameIn(form).equals(name))
                            .map(form -> form.substring(name.length())
                                    .replaceAll(" --\\S+|\\S", "")
                                    .length()))
                    .as("numbers of arguments in the forms of %s", name)
                    .contains(
                            all.size(),
                            all.stream().mapToInt(each -> each.arity().min()).sum());
        }
    }

    @Test
    void anOptionThatAnotherReplacesIsWarnedOf() {
        assertThat(works("rehearse stop --zone y --zone x").err())
                .contains("--zone is repeated; only its last value has an effect: x");
        assertThat(works("-n test services -n prod").err()).contains("--namespace is repeated");
        assertThat(works("-n test services -n test").err()).doesNotContain("repeated");
        assertThat(works("services --user root --token-file unknown.token").err())
                .contains("--token-file has no effect");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        migrate back -n test                       | -n and -g need --service
        migrate back -g PAY                        | -n and -g need --service
        migrate back --service=                    | --service is empty
        migrate check nacos://127.0.0.1:1 --only=, | --only is empty
        secret reseal --namespace=                 | --namespace is empty
        """)
    void aCommandThatWouldChangeMoreThanItNamesIsRejected(String line, String error) {
        Run run = replay(line);

        assertThat(run.result().exitCode()).isEqualTo(2);
        assertThat(run.result().err()).contains(error);
        assertThat(run.isRejected()).as("sends no call: %s", run.requests()).isTrue();
    }

    @Test
    void aDryRunSendsOnlyTheCallThatChangesNothing() {
        for (String options : List.of("--zone x", "--zone x -n public -g DEFAULT_GROUP --cluster DEFAULT --json")) {
            assertThat(works("drain --dry-run --force " + options).exitCode()).isEqualTo(3);
            assertThat(replay("drain --dry-run " + options)).isEqualTo(replay("rehearse stop " + options));
        }
        assertThat(works("drain orders 127.0.0.9:1 --dry-run").exitCode()).isEqualTo(3);
        assertThat(replay("drain --zone x -n --dry-run").isRejected()).isTrue();
        assertThat(works("service get orders").out()).containsPattern("instances +1 enabled, 1 healthy");
    }

    @Test
    void outputJsonIsTheSameAsJsonInEachPosition() {
        Result json = works("service get orders --json");
        for (String option : List.of("-o json", "-ojson", "-o=json", "--output json")) {
            for (String line : List.of("%s service get orders", "service %s get orders", "service get orders %s")) {
                assertThat(replay(line.formatted(option)).result())
                        .as(line, option)
                        .isEqualTo(json);
            }
        }
        assertThat(replay("service get orders -o xml").result().exitCode()).isEqualTo(2);
    }

    @Test
    void aValueMayBeginLikeTheOutputOption() {
        works("config put dash.yaml content.yaml -m -old");

        assertThat(works("config history dash.yaml").out()).contains("-old");
        works("config delete dash.yaml");
    }

    @Test
    void shellsCompleteCommandsOptionsAndValues() {
        Map.of(
                        "mi",
                        "migrate",
                        "migrate f",
                        "finish",
                        "move f",
                        "finish",
                        "service l",
                        "list",
                        "-o json service get or",
                        "orders",
                        "drain --dr",
                        "--dry-run",
                        "-o j",
                        "json",
                        "migrate start --conflicts t",
                        "theirs")
                .forEach((typed, word) -> assertThat(
                                works("__complete " + typed).out().lines())
                        .as(typed)
                        .containsExactly(word));
    }

    @Test
    void aCommonOptionCountsInEachPosition() {
        for (String line : List.of("-n public rehearse stop", "rehearse -n public stop", "rehearse stop -n public")) {
            assertThat(works(line + " --zone x").out()).as(line).contains("Scope: namespace public");
        }
    }

    @Test
    void theGroupVariableDoesNotNarrowADrainAndIsWarnedOf() throws IOException {
        Map<String, String> inTest = new HashMap<>(variables);
        inTest.putAll(Map.of(
                "ROSTER_NAMESPACE", "test", "ROSTER_GROUP", "PAY", "ROSTER_SERVER", "127.0.0.1:" + server.port()));
        try (CommandProcess shell = new CommandProcess(folder, inTest)) {
            for (String line :
                    List.of("rehearse stop --zone x", "drain --zone x --force", "undrain", "undrain --zone x")) {
                Result wide = shell.run(line + " -A --json");
                assertThat(wide.out())
                        .as(line)
                        .contains("\"public\"", "\"scope\":{\"namespace\":\"*\"}")
                        .hasLineCount(1);
                assertThat(wide.err()).contains("ROSTER_GROUP has no effect");
                assertThat(shell.run(line + " -n * -g *").err()).doesNotContain("warning");
            }
            assertThat(shell.run("undrain").err()).contains("ROSTER_NAMESPACE has no effect");
            assertThat(shell.run("drain orders 127.0.0.9:1").err())
                    .contains("namespace test, group PAY")
                    .doesNotContain("warning");
            assertThat(shell.run("held").err()).isEmpty();
        }
    }

    private RosterServer.Builder server(String name) {
        return RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve(name));
    }

    private void register(String service, String ip, long leaseMs) {
        works("""
            call RegisterInstance {"service":{"name":"%s"},"instance":{"ip":"%s","port":1,"metadata":{"zone":"%s",\
            "preserved.heart.beat.interval":"1000","preserved.heart.beat.timeout":"%s","preserved.ip.delete.timeout":"%s"}}}
            """.formatted(service, ip, service.equals("orders") ? "x" : "z", leaseMs, leaseMs));
    }

    /** The names of the commands without their aliases. A replay cannot follow a load, so LoadTestCommandTest has that. */
    private static List<String> names() {
        return ClientCommands.names().stream()
                .filter(name -> !name.matches("services|move .*|load-test"))
                .toList();
    }

    private static List<String> forms() throws IOException {
        return Resources.readLines(Resources.getResource(OptionsTest.class, "forms.txt"), StandardCharsets.UTF_8)
                .stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private static String nameIn(String form) {
        return Objects.requireNonNull(ClientCommands.nameIn(List.of(form.split(" ", -1))), form);
    }

    /** Not of the standard input, which later forms publish as plain text. */
    private String sealedValue() {
        return works("call Secrets/Seal {\"config\":\"DEFAULT_GROUP/a.yaml\",\"value\":\"password\"}")
                .out()
                .replaceFirst("(?s).*\"(roster-sealed[^\"]+).*", "$1");
    }

    private String latestWrite() {
        return works("migrate writes").out().lines().toList().get(1).split(" ", 2)[0];
    }

    private String sample(OptionSpec option) {
        String name = option.longestName();
        if (option.arity().max() == 0) {
            return name;
        }
        if (name.equals("--deadline")) {
            return name + "=7h";
        }
        if (name.equals("--protection-threshold")) {
            return name + "=0.7";
        }
        if (name.equals("--server")) {
            return name + "=localhost:" + proxy.port();
        }
        return name
                + '='
                + (option.type().isEnum()
                        ? option.type().getEnumConstants()[0]
                        : VALUES.getOrDefault(name.matches("--since|--until") ? "--at" : name, "7"));
    }

    /** Runs a command against the server. With exit code 3, it has worked and found something. */
    private Result works(String line) {
        Result result = proxy.recording(() -> commands.run(line));
        assertThat(result.exitCode()).as("%s: %s", line, result).isIn(0, 3);
        return result;
    }

    private Run replay(String line) {
        if (line.startsWith("config get") && line.contains("--follow")) {
            Run followed = stream(line);
            return followed.result().exitCode() == 2 ? new Run(List.of(), followed.result()) : followed;
        }
        Result result = commands.run(line);
        // The warning about a time in the future names the present second.
        String withoutTime = result.err().replaceAll("it is now .* in the time zone", "it is now in the time zone");
        return new Run(proxy.takeRequests(), new Result(result.exitCode(), result.out(), withoutTime));
    }

    /** A stream needs gRPC, so it bypasses the proxy. Only its output can differ: the source lacks the service. */
    private Run stream(String line) {
        int port = line.contains("--server") ? source.port() : server.port();
        Result result = commands.run(line.replaceAll("--server=\\S+", "") + " --server=127.0.0.1:" + port);
        String withoutTimes = result.out().replaceAll("(?m)^[\\d:.]+ ", "");
        return new Run(List.of("Watch"), new Result(result.exitCode(), withoutTimes, result.err()));
    }
}
