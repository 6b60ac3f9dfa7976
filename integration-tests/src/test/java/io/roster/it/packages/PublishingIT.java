// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts of the release workflow, with a local container registry and a stand-in for the Central Portal. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class PublishingIT {

    private static final Path SCRIPTS =
            Document.ROOT.resolve("server/release/publish").toAbsolutePath();
    private static final Path TOOLS =
            ProgramHome.PROGRAMS.resolve("client-programs").toAbsolutePath();

    @TempDir
    private Path folder;

    @Test
    void theNotesAreTheSectionOfTheVersion() throws Exception {
        assertThat(notes("v1.2.3", "## 1.2.3").succeeded().strip())
                .isEqualTo("- A change of [two lines](https://example.com/r/blob/v1.2.3/server/docs/upgrading.md#b).");
    }

    @ParameterizedTest
    @CsvSource({
        "v1.2.4, ## 1.2.3,              expected: v1.2.3",
        "v1.2.3, ## 1.2.3 (unreleased), has no changes below the heading",
        "v1.2.3, ## 1.2.30,             has no changes below the heading"
    })
    void aTagWithoutItsVersionIsRejected(String tag, String heading, String error) throws Exception {
        Packages.Result result = notes(tag, heading);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains(error);
    }

    @Test
    void theImageAndTheChartCanBothBePulled() throws Exception {
        DebianProgram.find("skopeo");
        TestTools.assumeFile(TOOLS.resolve("helm"));
        SelfSignedCertificate tls = SelfSignedCertificate.make(folder, "registry");
        String address = "127.0.0.1:" + TestServer.freePorts();
        try (ExternalProgram registry = startRegistry(address, tls)) {
            await().atMost(Timeouts.PROCESS).until(() -> registry.hasPrinted(line -> line.contains("listening on")));

            String pulled = run("""
                    export HOME=$PWD PATH=%s:$PATH SSL_CERT_FILE=%s REGISTRY_USER=owner REGISTRY_PASSWORD=secret
                    repository=%s/acme/roster version=%s
                    echo stand-in >file; tar cf layer.tar file
                    printf '{"os": "linux", "architecture": "amd64", "rootfs": {"type": "layers", "diff_ids": ["sha256:%%s"]}}' \\
                      $(sha256sum layer.tar | cut -c-64) >image.json
                    echo '[{"Config": "image.json", "Layers": ["layer.tar"]}]' >manifest.json
                    tar czf roster-image-$version.tar.gz manifest.json image.json layer.tar
                    cp $RELEASE/roster-chart-*.tgz .

                    %s/containers . $version $repository

                    skopeo inspect --creds owner:secret --format 'image for {{.Architecture}}' docker://$repository:$version
                    helm pull --username owner --password secret oci://$repository/charts/roster --version $version
                    cmp roster-$version.tgz roster-chart-$version.tgz
                    """.formatted(TOOLS, tls.certificate(), address, Packages.VERSION, SCRIPTS))
                    .succeeded();

            assertThat(pulled).contains("image for amd64");
        }
    }

    @Test
    void withoutSecretsTheLibrariesAreNotUploaded() throws Exception {
        assertThat(run(SCRIPTS + "/libraries missing http://127.0.0.1:1").succeeded())
                .contains("were not uploaded");
    }

    @Test
    void theBundleHasWhatMavenCentralRequires() throws Exception {
        assertThat(upload("secret", "PUBLISHING").succeeded()).contains("has accepted the deployment 42");

        String unverified = run("""
                export GNUPGHOME=$PWD/keys
                unzip -q bundle.zip -d deployed; cd deployed/io/roster
                for file in $(find . -type f ! -name '*.asc' ! -name '*.md5' ! -name '*.sha1'); do
                  gpg --no-autostart --verify $file.asc $file 2>/dev/null || echo signature of $file
                  echo "$(cat $file.md5)  $file" | md5sum --check --quiet
                  echo "$(cat $file.sha1)  $file" | sha1sum --check --quiet
                done
                for library in proto client client-shaded spring-boot-starter junit; do
                  unzip -l roster-$library/*/*-sources.jar | grep -q '[.]java$' || echo sources of $library
                  unzip -l roster-$library/*/*-javadoc.jar | grep -q index.html || echo Javadoc of $library
                done
                grep -L '<name>' */*/*.pom || true
                grep -L '<description>' */*/*.pom || true
                for field in url licenses scm developers; do
                  grep -L "^  <$field" roster-parent/*/*.pom roster-bom/*/*.pom || true
                done
                grep -lF '${repository.url}' */*/*.pom || true
                """).succeeded();

        assertThat(unverified).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"secret, FAILED, has rejected the deployment 42: {\"pom\":\"invalid\"}", "wrong, PUBLISHING, 401"})
    void aFailedUploadIsAFailure(String password, String state, String error) throws Exception {
        Packages.Result result = upload(password, state);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains(error).doesNotContain("has accepted");
    }

    private Packages.Result notes(String tag, String heading) throws Exception {
        Files.writeString(Files.createDirectory(folder.resolve(".mvn")).resolve("maven.config"), "-Drevision=1.2.3\n");
        Files.writeString(
                Files.createDirectory(folder.resolve("server")).resolve("CHANGELOG.md"),
                heading + "\n\n- A change of\n  [two lines](docs/upgrading.md#b).\n\n## 1.2.2\n\n- An older change.\n");
        return run(SCRIPTS + "/notes " + tag + " https://example.com/r");
    }

    private ExternalProgram startRegistry(String address, SelfSignedCertificate tls) throws IOException {
        Path users = Files.writeString(
                folder.resolve("users"), "owner:" + BCrypt.withDefaults().hashToString(4, "secret".toCharArray()));
        Path settings = Files.writeString(folder.resolve("registry.yaml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: %s}}
                auth: {htpasswd: {realm: test, path: %s}}
                http: {addr: "%s", tls: {certificate: %s, key: %s}}
                """.formatted(
                        folder.resolve("blobs"), users, address, tls.certificate(), tls.key()));
        return ExternalProgram.start(Packages.shell(
                folder, "exec " + DebianProgram.find("docker-registry") + " serve " + settings + " 2>&1"));
    }

    /** Signs a copy of the libraries with a throwaway key, and uploads it to a portal that reports this state. */
    private Packages.Result upload(String password, String state) throws Exception {
        List.of("gpg", "zip", "jq").forEach(DebianProgram::find);
        HttpServer portal = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        portal.createContext("/api/v1/publisher/upload", this::onUpload);
        portal.createContext(
                "/api/v1/publisher/status",
                request -> respond(
                        request, 200, "{\"deploymentState\": \"" + state + "\", \"errors\": {\"pom\": \"invalid\"}}"));
        portal.start();
        try {
            return run("""
                    mkdir -m 700 keys; cp -R $RELEASE/maven .
                    export CENTRAL_USER=owner CENTRAL_PASSWORD=%s SIGNING_PASSPHRASE='two words' SIGNING_KEY
                    keys() { gpg --homedir keys --batch --quiet --pinentry-mode loopback --passphrase 'two words' "$@"; }
                    keys --quick-generate-key 'Throwaway key' ed25519 sign
                    SIGNING_KEY=$(keys --armor --export-secret-keys)
                    gpgconf --homedir keys --kill all
                    %s/libraries maven http://127.0.0.1:%d
                    """.formatted(password, SCRIPTS, portal.getAddress().getPort()));
        } finally {
            portal.stop(0);
        }
    }

    private void onUpload(HttpExchange request) throws IOException {
        String form = new String(request.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1);
        String token = Base64.getEncoder().encodeToString("owner:secret".getBytes(StandardCharsets.UTF_8));
        if (!("Bearer " + token).equals(request.getRequestHeaders().getFirst("Authorization"))) {
            respond(request, 401, "invalid token");
            return;
        }
        String bundle = form.substring(form.indexOf("\r\n\r\n") + 4, form.lastIndexOf("\r\n--"));
        Files.writeString(folder.resolve("bundle.zip"), bundle, StandardCharsets.ISO_8859_1);
        respond(request, 201, "42");
    }

    private static void respond(HttpExchange request, int status, String body) throws IOException {
        try (request) {
            request.sendResponseHeaders(status, 0);
            request.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Packages.Result run(String script) throws Exception {
        return Packages.run(folder, script);
    }
}
