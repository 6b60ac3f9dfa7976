// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a document from its first block to its last: saves the files that it prints and runs its commands, in a folder that
 * looks like the root of the project, with {@code roster} linked into the PATH.
 * Free ports take the place of 8848, 9848 and 8053.
 */
final class Walkthrough implements AutoCloseable {

    /** What every command can read: the password that the documents use. */
    private static final String INPUT = "input";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private static final Pattern SERVER = Pattern.compile("(server/target/)?roster (server|demo)( .*)?");
    private static final Pattern STARTED = Pattern.compile(" serves on |Roster demo, ");
    private static final Pattern LOCAL_COMMAND =
            Pattern.compile("roster (hash-password|new-token|backup .*|restore .*)");
    private static final Pattern CLIENT_COMMAND = Pattern.compile("(echo .* \\| )?roster .*");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export )?([A-Z_]+)=.*");
    private static final Pattern PROGRAM = Pattern.compile("java -cp \\S+ (\\w+\\.java)");
    /** What a program prints: the address of its instance of orders, contents that it publishes, a service that it calls, a text. */
    private static final Pattern SHOWN =
            Pattern.compile("\"orders\", \"([^\"]+)\"|publish\\(\"[^\"]+\", \"([^\"]+)\"\\)"
                    + "|\"roster:///(\\w+)\"|println\\(\"([^\"]+)\"\\)");

    /** The cluster ports and the main port in the command that starts a member of a cluster. */
    private static final Pattern PORT = Pattern.compile("(127\\.0\\.0\\.1:|--port )(\\d+)");

    private final Path folder;
    private final int port = RosterProcess.freePorts();
    private final int dnsPort = RosterProcess.freePorts();
    private final Map<String, String> variables = new HashMap<>();
    private final List<Process> programs = new ArrayList<>();
    private @Nullable Process server;

    /** The main ports of the members of a cluster, by those that the document prints. */
    private final Map<Integer, Integer> memberPorts = new LinkedHashMap<>();

    private int members;

    Walkthrough(Path folder) throws IOException {
        this.folder = folder;
        for (String module : List.of("server", "client-sdk")) {
            Files.createSymbolicLink(folder.resolve(module), Document.ROOT.resolve(module));
        }
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("bin")).resolve("roster"),
                ServerProgram.JAR.resolveSibling("roster"));
        // curl ends with an error if the server answers with one.
        Files.writeString(folder.resolve(".curlrc"), "fail\nshow-error\n");
        Files.writeString(folder.resolve(INPUT), Secured.PASSWORD + '\n');
    }

    /** Runs a block as a reader would; fails if the block does not work. */
    void follow(Document.Block block) throws Exception {
        switch (block.language()) {
            case "sh" -> {
                for (String command : block.text().replaceAll("\\\\\n\\s*", "").split("\n", -1)) {
                    run(command.replaceAll("\\s+# .*", ""));
                }
            }
            case "java" -> save(last("public class (\\w+)", block.text()) + ".java", block.text());
            case "json" -> save(last("`(\\S+\\.json)`", block.before()), withCredentials(block.text()));
            // These are not run here. CONTRIBUTING.md says which tests read them.
            default -> {}
        }
    }

    private static String last(String pattern, String text) {
        List<MatchResult> found =
                Pattern.compile(pattern).matcher(text).results().toList();
        assertThat(found).as("%s in %s", pattern, text).isNotEmpty();
        return found.get(found.size() - 1).group(1);
    }

    private void save(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), onFreePorts(text));
    }

    /** Puts a real hash and a real digest in the places that a document leaves open. */
    private static String withCredentials(String json) throws Exception {
        String hash = Secured.command(Secured.PASSWORD + '\n', "hash-password").strip();
        String digest = Secured.command("", "new-token").replaceAll("(?s).*sha256: (\\w+).*", "$1");
        return json.replace("$2a$10$...", hash).replace("\"sha256\": \"...\"", "\"sha256\": \"" + digest + "\"");
    }

    private String onFreePorts(String text) {
        return text.replaceAll("\\b8848\\b", Integer.toString(port))
                .replaceAll("\\b9848\\b", Integer.toString(port + 1_000))
                .replaceAll("\\b8053\\b", Integer.toString(dnsPort));
    }

    private void run(String command) throws Exception {
        Matcher program = PROGRAM.matcher(command);
        Matcher assignment = ASSIGNMENT.matcher(command);
        if (command.startsWith("./mvnw ")) {
            String[] steps = command.split(" && ", 2);
            checkBuild(steps[0]);
            if (steps.length > 1) {
                run(steps[1]);
            }
        } else if (LOCAL_COMMAND.matcher(command).matches()) {
            assertThat(shell(command)).isNotBlank();
        } else if (command.contains(" --cluster-members ")) {
            startMember(command);
        } else if (SERVER.matcher(command).matches()) {
            startServer(command);
        } else if (program.matches()) {
            startProgram(command, program.group(1));
        } else if (assignment.matches()) {
            String name = assignment.group(1);
            String value = shell(command + "; echo \"$" + name + '"').strip();
            // The exit code of a pipe does not show that curl has failed.
            assertThat(value).as(command).isNotEmpty().doesNotContain("curl:");
            variables.put(name, value);
        } else if (command.matches("(openssl|mkdir|rm|\\(umask) .*|echo '[^']*' > \\S+")) {
            shell(command);
        } else if (command.startsWith("curl ") || command.startsWith("roster config diff ")) {
            needServer();
            shell(command);
        } else if (command.startsWith("roster watch ")) {
            needServer();
            Path watched = folder.resolve("watched");
            programs.add(start("exec " + command, watched));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(watched).content().contains("revision"));
        } else if (CLIENT_COMMAND.matcher(command).matches()) {
            needServer();
            assertThat(shell(command)).isNotBlank();
        } else if (command.startsWith("dig ")) {
            assertThat(shell(command.replaceFirst("dig", DebianProgram.find("dig"))))
                    .containsAnyOf("127.0.0.1", " " + port + " ")
                    .doesNotContain(";;");
        } else if (command.startsWith("grpcurl ")) {
            needServer();
            assertThat(shell(OtherClient.program("grpcurl") + command.substring("grpcurl".length())))
                    .startsWith("{");
        } else if (!command.isBlank()) {
            throw new AssertionError("a command that this test cannot run: " + command);
        }
    }

    /** A build within the build would replace the jars of running tests; this checks that modules and profiles exist. */
    private static void checkBuild(String command) throws IOException {
        assertThat(command).matches("./mvnw .*(package|install|verify|test|spotless:apply).*");
        for (MatchResult modules :
                Pattern.compile(" -pl (\\S+)").matcher(command).results().toList()) {
            assertThat(modules.group(1).split(",", -1))
                    .allSatisfy(
                            module -> assertThat(Document.ROOT.resolve(module).resolve("pom.xml"))
                                    .exists());
        }
        String pom = Files.readString(Document.ROOT.resolve("pom.xml"));
        for (MatchResult profile :
                Pattern.compile(" -P(\\S+)").matcher(command).results().toList()) {
            assertThat(pom).contains("<id>" + profile.group(1) + "</id>");
        }
    }

    private void needServer() throws Exception {
        if (server == null) {
            startServer("roster server");
        }
    }

    /** Starts a server in place of the one before, which is stopped as by Ctrl-C. */
    private void startServer(String command) throws Exception {
        Process former = server;
        if (former != null) {
            former.destroy();
            assertThat(former.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        Path log = folder.resolve("server.log");
        Process started = start("exec " + command + " --port " + port, log);
        server = started;
        // The ports are bound earlier, and a login is not repeated.
        await().atMost(TIMEOUT)
                .until(() -> !started.isAlive()
                        || STARTED.matcher(Files.readString(log)).find());
        assertThat(started.isAlive())
                .as("%s: %s", command, Files.readString(log))
                .isTrue();
    }

    /** Starts a member of a cluster beside those before. When the last one runs, clients can use all of them. */
    private void startMember(String command) throws Exception {
        String onFreePorts = PORT.matcher(command)
                .replaceAll(found -> found.group(1)
                        + (found.group(1).contains("port")
                                ? memberPort(Integer.parseInt(found.group(2)))
                                : memberPort(Integer.parseInt(found.group(2)) + 1_000) - 1_000));
        int first = memberPorts.values().iterator().next();
        int number = members++;
        Process member = start("exec " + onFreePorts, folder.resolve("member" + number + ".log"));
        programs.add(member);
        if (members == memberPorts.size()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> shell("curl -s http://127.0.0.1:" + first + "/nacos/serverlist")
                                    .lines()
                                    .count()
                            == members);
        }
    }

    /** The free port that takes the place of a main port in the document. The ports 1,000 below and above are free, too. */
    private int memberPort(int documented) {
        return memberPorts.computeIfAbsent(documented, unused -> {
            int free = RosterProcess.freePorts();
            while (accepts(free - 1_000)) {
                free = RosterProcess.freePorts();
            }
            return free;
        });
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** Starts a program that the document has printed; it must print what it registers and publishes, and may go on. */
    private void startProgram(String command, String source) throws Exception {
        needServer();
        List<String> shown = SHOWN.matcher(Files.readString(folder.resolve(source)))
                .results()
                .map(each -> IntStream.rangeClosed(1, each.groupCount())
                        .mapToObj(each::group)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow())
                .toList();
        assertThat(shown).as("what %s prints", source).isNotEmpty();
        Path output = folder.resolve(source + ".log");
        Process program = start("exec " + command.replaceFirst("java", "java " + QUICK_START), output);
        programs.add(program);
        await().atMost(TIMEOUT)
                .until(() -> !program.isAlive() || shown.stream().allMatch(Files.readString(output)::contains));
        assertThat(program.isAlive() || program.exitValue() == 0)
                .as("%s: %s", command, Files.readString(output))
                .isTrue();
        assertThat(Files.readString(output)).contains(shown);
    }

    /** Runs a command to its end, which must be a good one, and returns what it has printed. */
    private String shell(String command) throws Exception {
        Path output = Files.createTempFile(folder, "command", ".log");
        Process process = start(command, output);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(command)
                .isTrue();
        String printed = Files.readString(output);
        assertThat(process.exitValue()).as("%s: %s", command, printed).isZero();
        return printed;
    }

    private Process start(String command, Path output) throws IOException {
        ProcessBuilder builder = ServerProgram.process(List.of("sh", "-c", onFreePorts(command)), variables)
                .directory(folder.toFile())
                .redirectInput(folder.resolve(INPUT).toFile())
                .redirectOutput(ProcessBuilder.Redirect.to(output.toFile()));
        Map<String, String> environment = builder.environment();
        String jdk = System.getProperty("java.home");
        environment.merge(
                "PATH",
                folder.resolve("bin") + File.pathSeparator + Path.of(jdk, "bin"),
                (path, first) -> first + File.pathSeparator + path);
        environment.put("JAVA_HOME", jdk);
        environment.put("JAVA_OPTS", QUICK_START);
        environment.put("ROSTER_SERVER", "127.0.0.1:" + (port + 1_000));
        environment.put("XDG_CONFIG_HOME", folder.toString());
        environment.put("CURL_HOME", folder.toString());
        if (command.startsWith("roster login ")) {
            // A reader types it, but this process has no terminal.
            environment.put("ROSTER_PASSWORD", Secured.PASSWORD);
        }
        return builder.start();
    }

    @Override
    public void close() {
        programs.forEach(Process::destroyForcibly);
        if (server != null) {
            server.destroyForcibly();
        }
    }
}
