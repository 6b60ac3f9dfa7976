// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server with TLS, against which {@link SdkTourProgram} runs with any jars. Thread: any. */
final class SdkTour implements AutoCloseable {

    private static final Path PROGRAMS = Document.ROOT.resolve("integration-tests/src/test/sdk-program");

    private final Path folder;
    private final SelfSignedCertificate certificate;
    private final RosterServer server;

    SdkTour(Path folder) throws Exception {
        this.folder = folder;
        certificate = SelfSignedCertificate.make(folder, "server");
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.TLS_CERT, certificate.certificate())
                .set(Setting.TLS_KEY, certificate.key())
                .start();
    }

    /** The jars that Maven has resolved for a module in {@code sdk-program}. */
    static List<Path> jars(String module) throws IOException {
        try (Stream<Path> files = Files.list(PROGRAMS.resolve(module + "/target/dependency"))) {
            return files.sorted().toList();
        }
    }

    static String path(List<Path> jars) {
        return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    ExternalProgram start(List<String> options, List<Path> jars, boolean hasResolver) throws Exception {
        Path classes = Path.of(SdkTourProgram.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return ExternalProgram.onClassPath(
                options,
                path(jars) + File.pathSeparator + classes,
                SdkTourProgram.class.getName(),
                Integer.toString(server.grpcPort()),
                certificate.certificate().toString(),
                Files.createTempDirectory(folder, "cache").toString(),
                Boolean.toString(hasResolver));
    }

    static void assertEndsWell(ExternalProgram program) throws InterruptedException {
        assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
        assertThat(program.output()).contains(SdkTourProgram.DONE).noneMatch(line -> line.contains("gencode"));
    }

    @Override
    public void close() {
        server.close();
    }
}
