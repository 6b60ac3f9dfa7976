// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package, installed by dpkg into a root folder of the test. No systemd runs there. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class DebianPackageIT {

    private static final String INSTALL =
            "dpkg --root=$PWD/root --log=/dev/null --force-script-chrootless --force-depends -i ";
    private static final String PACKAGE = "$RELEASE/roster_" + Packages.VERSION + "_all.deb";

    @TempDir
    private Path folder;

    private final int port = RosterProcess.freePorts();

    @BeforeEach
    void makeRoot() throws Exception {
        Packages.assumeRoot();
        DebianProgram.find("dpkg");
        Packages.run(
                        folder,
                        "chmod 755 .; mkdir -p root/etc/default root/var/lib/dpkg; cd root; touch var/lib/dpkg/status etc/passwd etc/group etc/shadow etc/gshadow")
                .succeeded();
        // CDS training takes long, and an installation must also succeed without it.
        setJavaHome("/nonexistent");
    }

    private void setJavaHome(String path) throws IOException {
        Files.writeString(folder.resolve("root/etc/default/roster"), "JAVA_HOME=\"" + path + "\"\n");
    }

    /** Starts the command of the unit, as its user. */
    private ExternalProgram start() {
        return Packages.serve(folder, unitCommand());
    }

    private static String unitCommand() {
        return """
                unit=root/usr/lib/systemd/system/roster.service
                ids=$(grep "^$(sed -n 's/^User=//p' $unit):" root/etc/passwd | cut -d: -f3,4)
                export JAVA_OPTS=-Xmx256m CACHE_DIRECTORY=$PWD/root/var/cache/$(sed -n 's/^CacheDirectory=//p' $unit)
                exec setpriv --reuid=${ids%:*} --regid=${ids#*:} --clear-groups \\
                  $(sed -n 's/^ExecStart=/ /p' $unit | sed 's# /# root/#g') --data-dir=root/var/lib/roster
                """;
    }

    private RosterClient client() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Test
    void theNextVersionKeepsSettingsAndDataAndStartsWithCdsArchives() throws Exception {
        Packages.run(folder, INSTALL + PACKAGE + "; echo port=" + port + " >>root/etc/roster/roster.conf")
                .succeeded();
        try (ExternalProgram server = start();
                RosterClient client = client()) {
            client.configs().publish("app.yaml", "a: 1");
            server.stop();
            assertThat(server.awaitEnd(Timeouts.PROCESS)).isTrue();
        }

        setJavaHome(System.getProperty("java.home"));
        Packages.run(
                        folder,
                        "dpkg-deb -R " + PACKAGE
                                + " next; sed -i 's/^Version: .*/Version: 99/' next/DEBIAN/control; dpkg-deb -Znone -b next; "
                                + INSTALL + "next.deb")
                .succeeded();

        assertThat(folder.resolve("root/var/lib/dpkg/status"))
                .content()
                .contains("Version: 99", "install ok installed");
        try (ExternalProgram server = start();
                RosterClient client = client()) {
            assertThat(client.configs().get("app.yaml")).as("%s", server).isPresent();
            assertThat(Path.of("/proc", Long.toString(server.pid()), "maps"))
                    .content()
                    .contains("roster-server.jsa");
        }
    }

    @Test
    void theManualAndTheCompletionsAreWhereDebianLooksForThem() throws Exception {
        Packages.run(folder, INSTALL + PACKAGE).succeeded();

        assertThat(List.of(
                        "doc/roster/manual/installing.md",
                        "bash-completion/completions/roster",
                        "zsh/vendor-completions/_roster",
                        "fish/vendor_completions.d/roster.fish",
                        "doc/roster/copyright",
                        "roster/roster.cdx.json",
                        "roster/sbom.json"))
                .allSatisfy(file ->
                        assertThat(folder.resolve("root/usr/share/" + file)).isNotEmptyFile());
    }

    @Test
    void overAHalfConfiguredOneItSaysWhatToDoAndThenCompletes() throws Exception {
        Path obstacle = Files.writeString(folder.resolve("root/var/lib/roster"), "of somebody else");
        for (int attempt = 0; attempt < 2; attempt++) {
            Packages.Result result = Packages.run(folder, INSTALL + PACKAGE);
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.output())
                    .contains("roster: /var/lib/roster is not a directory: move or delete it;"
                            + " then run dpkg --configure roster");
            assertThat(folder.resolve("root/var/lib/dpkg/status")).content().contains("half-configured");
        }
        assertThat(obstacle).hasContent("of somebody else");

        Files.delete(obstacle);

        Packages.run(folder, INSTALL + PACKAGE).succeeded();
        assertThat(folder.resolve("root/etc/passwd"))
                .content()
                .startsWith("roster:")
                .hasLineCount(1);
    }

    @Test
    void rootFollowsTheRunbookAndTheServiceReadsTheResult() throws Exception {
        try (PackagedServer server = installWithUser()) {
            useJar(Packages.previousJar());
            server.restart();
            server.publish("before the upgrade");
            useJar(ServerProgram.JAR);
            server.restart();
            server.publish("saved");
            Runbook runbook = new Runbook(server, (line, only) -> asRoot(line).succeeded());
            runbook.follow(Runbook.steps("Take a backup"), 0);
            server.publish("a mistake");

            runbook.follow(Runbook.steps("Restore a backup"), 0);
            server.assertServes("saved");

            server.publish("latest");
            runbook.follow(Runbook.steps("Recover from lost quorum"), 0);
            server.assertServes("latest");

            useJar(Packages.previousJar());
            runbook.follow(Runbook.steps("Downgrade"), 0);
            server.assertServes("before the upgrade");
        }
    }

    @Test
    void unreadableDataIsNotLostData() throws Exception {
        try (PackagedServer server = installWithUser()) {
            server.restart();
            server.publish("kept");
            server.stop(List.of(0));

            Packages.Result start = asRoot("chown -R root $DATA/durable; " + unitCommand());

            assertThat(start.exitCode()).isOne();
            // Access control starts before the data directory is opened, and logs these two lines.
            assertThat(start.output().lines())
                    .filteredOn(
                            line -> !line.contains("authentication without TLS") && !line.contains("loaded 1 users"))
                    .singleElement()
                    .asString()
                    .contains(
                            server.data(0) + "/durable: permission denied",
                            "chown -R " + Files.getOwner(server.data(0)).getName());
            asRoot("chown -R --reference=$DATA $DATA").succeeded();
            server.restart();
            server.assertServes("kept");

            // A directory that root has to create gets the owner of its parent.
            asRoot("""
                    ROSTER_DATA_DIR=$DATA roster backup roster.backup
                    echo "data-dir=$DATA/new/disk" >new.conf
                    roster restore roster.backup --config new.conf
                    test -d $DATA/new/disk/durable
                    """).succeeded();
            assertThat(asRoot("find $DATA -user root").succeeded()).isEmpty();
        }
    }

    private PackagedServer installWithUser() throws Exception {
        asRoot(INSTALL + PACKAGE + """

                printf 'port=%s\\nusers=%s\\n' ${ROSTER_SERVER#*:} $DATA/users.json >>root/etc/roster/roster.conf
                printf '{"users": [{"name": "admin", "password": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}' \\
                  "$(echo $ROSTER_PASSWORD | roster hash-password)" >$DATA/users.json
                chown --reference=$DATA $DATA/users.json
                """).succeeded();
        return new PackagedServer(folder, folder.resolve("root/var/lib/roster"), port, DebianPackageIT::unitCommand);
    }

    private void useJar(Path jar) throws Exception {
        asRoot("install -m 644 " + jar + " root/usr/share/roster/lib/roster-server.jar")
                .succeeded();
    }

    private Packages.Result asRoot(String script) throws Exception {
        return Packages.run(
                folder,
                "DATA=$PWD/root/var/lib/roster; export PATH=$PWD/root/usr/bin:$PATH XDG_CONFIG_HOME=$PWD ROSTER_USER=admin"
                        + " ROSTER_PASSWORD=" + PackagedServer.PASSWORD + " ROSTER_SERVER=127.0.0.1:" + port + "; "
                        + script);
    }
}
