// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A MySQL server with Nacos's schema. It reads no option file, and has its own port and socket. Its time zone is China's,
 * while the JDBC URL says UTC, as in Nacos's sample. Used by one thread.
 */
final class MySql implements AutoCloseable {

    private final int port = RosterProcess.freePorts();
    private final Path installation;
    private final Path folder;
    private final ExternalProgram process;

    MySql(Path installation, Path folder, Path schema) throws IOException, InterruptedException {
        this.installation = installation;
        this.folder = Files.createDirectories(folder);
        // During its initialization, MySQL 9 rejects the alias utf8.
        String tables = Files.readString(schema).replaceAll("utf8(?!mb)", "utf8mb3");
        Path script = Files.writeString(folder.resolve("init.sql"), """
                CREATE DATABASE nacos;
                CREATE USER nacos IDENTIFIED BY 'nacos';
                GRANT ALL ON nacos.* TO nacos;
                USE nacos;
                """ + tables);
        try (ExternalProgram setup = mysqld("--initialize-insecure", "--init-file=" + script)) {
            assertThat(setup.awaitEnd(Timeouts.PROCESS) && setup.exitCode() == 0)
                    .as("%s", setup)
                    .isTrue();
        }
        // The socket is relative to the data directory, because its path may have only 107 bytes.
        process = mysqld(
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=mysql.sock",
                "--mysqlx=OFF",
                "--default-time-zone=+08:00");
    }

    /** Waits for the start, and returns the system properties with which Nacos uses this server. */
    List<String> awaitOptions() {
        Wait.until("the start of MySQL", () -> process.hasPrinted(line -> line.contains("ready for connections")));
        return List.of(
                "-Dspring.sql.init.platform=mysql",
                "-Ddb.num=1",
                "-Ddb.url.0=jdbc:mysql://127.0.0.1:" + port
                        + "/nacos?useSSL=false&allowPublicKeyRetrieval=true&serverTimezone=UTC",
                "-Ddb.user.0=nacos",
                "-Ddb.password.0=nacos");
    }

    @Override
    public void close() throws IOException {
        process.close();
        Files.write(folder.resolve("output.log"), process.output());
    }

    private ExternalProgram mysqld(String... options) {
        List<String> command = new ArrayList<>(List.of(
                installation.resolve("bin/mysqld").toString(),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + folder.resolve("data"),
                "--tmpdir=" + folder,
                "--skip-log-bin",
                "--performance-schema=OFF"));
        command.addAll(List.of(options));
        return ExternalProgram.start(command);
    }
}
