// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/** The packages that the profile full builds, and what their tests have in common. */
public final class Packages {

    /** The system property that says whether they were built. */
    static final String BUILT = "roster.packages";

    /** The version of the build, from the one place that sets it. */
    public static final String VERSION = readVersion();

    static final Path FOLDER = Document.ROOT.resolve("target/release");

    private Packages() {}

    private static String readVersion() {
        Properties options = new Properties();
        try (Reader file = Files.newBufferedReader(Document.ROOT.resolve(".mvn/maven.config"))) {
            options.load(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return Objects.requireNonNull(options.getProperty("-Drevision"), "the version");
    }

    record Result(int exitCode, String output) {

        /** The output of a script that must not have failed. */
        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }
    }

    /** Runs a script to its end. */
    static Result run(Path folder, String script) throws Exception {
        Process process = ServerProgram.process(shell(folder, script), Map.of()).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** Starts a script that becomes a server, and waits until it serves. */
    static ExternalProgram serve(Path folder, String script) {
        ExternalProgram server = ExternalProgram.start(shell(folder, script));
        await().atMost(Timeouts.PROCESS).until(() -> server.hasPrinted(line -> line.contains(" serves on ")));
        return server;
    }

    /** The script finds the packages in $RELEASE. */
    static List<String> shell(Path folder, String script) {
        return List.of(
                "env",
                "--chdir=" + folder,
                "RELEASE=" + FOLDER,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "XDG_CACHE_HOME=" + folder.resolve("cache"),
                "ROSTER_CHECKED_NETWORKS=127.0.0.0/8",
                "sh",
                "-ec",
                script);
    }

    /** The lines of the installation guide that begin with a prefix. */
    static List<String> inInstallGuide(String beginning) throws IOException {
        List<String> lines = Files.readAllLines(Document.ROOT.resolve("server/docs/installing.md")).stream()
                .filter(line -> line.startsWith(beginning))
                .map(line -> line.replaceAll("\\s+# .*", ""))
                .toList();
        assertThat(lines).as("lines with %s", beginning).isNotEmpty();
        return lines;
    }

    static void assumeRoot() {
        assumeTrue(System.getProperty("user.name").equals("root"), "the test needs root");
    }

    /** The body of a successful answer. */
    static String get(int port, String path) throws IOException {
        HttpURLConnection call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        call.setReadTimeout((int) Timeouts.EVENT.toMillis());
        try (InputStream body = call.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
