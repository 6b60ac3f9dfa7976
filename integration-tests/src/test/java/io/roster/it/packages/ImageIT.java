// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Dockerfile, without a container engine or registry. Buildah builds it on the Debian that {@code build-base-image}
 * has made. The test starts its entry point as its user, with its variables, on a read-only root. The server listens
 * on all addresses, so the test needs a network that has only loopback.
 */
@Tag("packages")
@Tag("pre-release")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class ImageIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path folder;

    private static JsonNode config;

    @TempDir
    private Path volume;

    private final int port = RosterProcess.freePorts();

    @BeforeAll
    static void build() throws Exception {
        Packages.assumeRoot();
        DebianProgram.find("buildah");
        Path base = ProgramHome.PROGRAMS.resolve("base-image.tar");
        assumeTrue(Files.exists(base), "build-base-image has not run");
        assumeTrue(
                NetworkInterface.networkInterfaces()
                        .allMatch(each -> each.getName().equals("lo")
                                || each.inetAddresses().findAny().isEmpty()),
                "the network is not only loopback");
        String arguments = Packages.inInstallGuide("docker build ").get(0).substring("docker build ".length());
        Packages.run(folder, """
                export TMPDIR=$PWD BUILDAH_ISOLATION=chroot
                buildah="buildah --root $PWD/storage --runroot $PWD/run --storage-driver vfs"
                base=$($buildah from scratch)
                tar xf %s -C $($buildah mount $base)
                $buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin $base
                $buildah commit --rm $base base
                (cd %s; $buildah build --pull-never --build-arg BASE=localhost/base %s)
                container=$($buildah from --pull-never roster:%s)
                $buildah inspect $container >image.json
                mv $($buildah mount $container) root
                """.formatted(base, Packages.FOLDER, arguments, Packages.VERSION))
                .succeeded();
        config = JSON.readTree(folder.resolve("image.json").toFile()).at("/OCIv1/config");
    }

    /** JUnit would warn of each link in an image that looks as if it led out of its folder. */
    @AfterAll
    static void removeImages() throws Exception {
        Packages.run(folder, "rm -rf ./*").succeeded();
    }

    /** The script that does what a line of {@code docker run} does. The volume gets the owner of the image's directory. */
    private String container(String dockerRun, boolean hasVolume) {
        String[] parts = (dockerRun + " ").split(" roster:" + Packages.VERSION + " ", 2);
        String variables = Stream.concat(
                        Streams.stream(config.get("Env")).map(JsonNode::asText),
                        Pattern.compile(" -e (\\S+)")
                                .matcher(parts[0])
                                .results()
                                .map(each -> each.group(1)))
                .collect(Collectors.joining(" "));
        String entrypoint = parts[0].contains(" --entrypoint=")
                ? ""
                : config.at("/Entrypoint/0").asText();
        return "exec unshare -m sh -ec 'mount --bind root root; mount -o remount,bind,ro root; "
                + "for each in proc dev sys; do mount --rbind /$each root/$each; done; "
                + (hasVolume
                        ? "chown --reference root/data " + volume + "; mount --bind " + volume + " root/data; "
                        : "")
                + "exec env -i " + variables
                + " ROSTER_CHECKED_NETWORKS=127.0.0.0/8 JAVA_OPTS=-XX:MaxRAM=500m ROSTER_PORT=" + port
                + " $(command -v chroot) --userspec=" + config.get("User").asText() + " root "
                + entrypoint + " " + parts[1] + "'";
    }

    @Test
    void theFirstLineOfTheGuideServesANacosClientAndABrowser() throws Exception {
        try (ExternalProgram server = Packages.serve(
                        folder, container(Packages.inInstallGuide("docker run").get(0), true));
                NacosProgram nacos = NacosProgram.start(NacosVersion.V2_5_1, port, "publishing")) {
            assertThat(nacos.passes()).as("%s", nacos.output()).isTrue();
            assertThat(Packages.get(port, "/")).contains("<title>Roster");
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "status")))
                    .contains("Uid:\t10001");
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "maps")))
                    .contains("netty_transport_native_epoll", "roster-server.jsa");
            assertThat(Packages.get(port, "/metrics")
                            .lines()
                            .filter(line -> line.startsWith("jvm_memory_max_bytes{area=\"heap\"")))
                    .singleElement()
                    .satisfies(line -> assertThat(Double.parseDouble(line.substring(line.indexOf(' '))))
                            .isBetween(280e6, 320e6));

            server.stop();

            assertThat(server.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(server.exitCode()).isEqualTo(143);
        }
    }

    @Test
    void theSecondLineMakesAUserWhoOutlivesTheContainer() throws Exception {
        String line = Packages.inInstallGuide("docker run").get(1);
        try (ExternalProgram first = Packages.serve(
                        folder, container(line.replaceAll("(-e ROSTER_PASSWORD)\\S*", "$1=secret"), true));
                RosterClient admin = admin()) {
            admin.configs().publish("app.yaml", "a: 1");
            first.stop();
            assertThat(first.awaitEnd(Timeouts.PROCESS)).isTrue();
        }
        try (ExternalProgram second = Packages.serve(folder, container("docker run roster:" + Packages.VERSION, true));
                RosterClient admin = admin()) {
            assertThat(admin.configs().get("app.yaml")).as("%s", second).isPresent();
            Packages.Result anonymous = Packages.run(
                    folder,
                    container("docker run roster:" + Packages.VERSION + " services --server 127.0.0.1:" + port, false));
            assertThat(anonymous.exitCode()).isEqualTo(1);
            assertThat(anonymous.output()).contains("login");
        }
    }

    private RosterClient admin() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .credentials("admin", "secret")
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Test
    void withoutEitherTwoSentencesSayWhatToAdd() throws Exception {
        Packages.Result result = Packages.run(folder, container("docker run roster:" + Packages.VERSION, true));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(2).contains("--insecure", "-e ROSTER_PASSWORD");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-e ROSTER_LOG_LEVEL=OFF IMAGE --insecure", "-e ROSTER_PASSWORD=secret IMAGE"})
    void withoutAWritableFolderOneSentenceSaysWhatToDo(String options) throws Exception {
        Packages.Result result = Packages.run(
                folder, container("docker run " + options.replace("IMAGE", "roster:" + Packages.VERSION), false));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).hasLineCount(1).contains("/data", "mount a volume");
    }

    @ParameterizedTest
    @CsvSource({
        "keytool -list -cacerts -storepass changeit, isrg_root_x1",
        "java -XshowSettings:properties -version, sun.jnu.encoding = UTF-8",
        "java --list-modules, java.naming@",
        "java --list-modules, jdk.crypto.ec@",
        "tar -cvf /dev/null -C /opt/roster docs, docs/installing.md"
    })
    void itHasWhatTlsLdapFileNamesAndKubectlCpNeed(String command, String expected) throws Exception {
        String line = "docker run --entrypoint= roster:" + Packages.VERSION + " " + command;

        assertThat(Packages.run(folder, container(line, false)).succeeded()).contains(expected);
    }
}
