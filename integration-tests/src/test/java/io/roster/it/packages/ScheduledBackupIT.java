// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the manual's timer and CronJob, against a server with users and TLS. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class ScheduledBackupIT {

    @TempDir
    private Path folder;

    private final int port = RosterProcess.freePorts();

    @Test
    void oldBackupsAreDeletedOnlyAfterASuccessfulDownload() throws Exception {
        run("""
                tar xf $RELEASE/roster-*.tar.gz --strip-components=1
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=roster \\
                  -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.crt
                printf '{"tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}' \\
                  $(printf roster_admin | sha256sum | cut -c-64) >users.json
                """).succeeded();
        ExternalProgram server = Packages.serve(
                folder, "exec bin/roster server --users users.json --tls-cert ca.crt --tls-key key.pem --port " + port);
        try (server) {
            run("export ROSTER_TOKEN=roster_admin; " + Runbook.backupListing("token create"))
                    .succeeded();

            check(timerCommands(), "ROSTER_TOKEN=$(cat ../backup.token)");
            check(cronJobCommands(), "ROSTER_TOKEN_FILE=../backup.token");
        }
    }

    private void check(String commands, String credentials) throws Exception {
        Path backups = Files.createTempDirectory(folder, "backups");
        String enter = "cd " + backups + "; ";
        run(enter + "touch -d '15 days ago' roster-old.backup other; touch -d '13 days ago' roster-recent.backup")
                .succeeded();

        assertThat(run(enter + "export ROSTER_TOKEN=roster_wrong; " + commands).exitCode())
                .isOne();
        assertThat(backups.toFile().list()).containsOnly("roster-old.backup", "roster-recent.backup", "other");

        run(enter + "export " + credentials + "; " + commands).succeeded();
        assertThat(backups.toFile().list()).hasSize(3).contains("roster-recent.backup", "other");
        run(enter + "roster verify-backup roster-2*Z.backup").succeeded();
    }

    /** Like {@code sh -e}, systemd stops at the first command that fails. */
    private static String timerCommands() {
        return Runbook.backupListing("[Service]")
                .replaceAll("(?m)^(ExecStart=|.*\n)", "")
                .replace("$$", "$")
                .replace("%%", "%");
    }

    private static String cronJobCommands() {
        JsonNode command = Runbook.backupObjects().get(1).findPath("command");
        assertThat(command).map(JsonNode::asText).startsWith("sh", "-ec");
        return command.path(2).asText();
    }

    private Packages.Result run(String script) throws Exception {
        return Packages.run(
                folder,
                "export PATH=$PWD/bin:$PATH XDG_CONFIG_HOME=$PWD ROSTER_CA=$PWD/ca.crt ROSTER_SERVER=127.0.0.1:" + port
                        + "; " + script);
    }
}
