// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.PromotedGray;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.SealRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A configuration's first sealed value must not cut off the listeners that lack the secrets grant. */
@Tag("security")
class FirstSealedValueTest extends SecretSites {

    private static final String STABLE = "pool=1";
    private static final String REJECTION = "cannot get its first sealed value";
    private static final String LISTENER = "127.0.0.7 (user developer)";

    private Path directory;

    @BeforeEach
    void removeTheSealedValue() throws IOException {
        site.publish(NAME, STABLE);
        directory = Files.createDirectory(folder.resolve("files"));
        Files.writeString(directory.resolve(NAME), stored);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config put db.properties DIR/db.properties",
                "config apply DIR --owner git --overwrite",
                "config import DIR --existing replace",
                "config rollback db.properties",
                "rollout start db.properties DIR/db.properties --detach"
            })
    void aCommandIsRejectedUnlessItIsForced(String line) throws Exception {
        listenWith(developer);

        assertThat(run(1, line)).contains(REJECTION, LISTENER, "--force");
        assertThat(site.history(NAME).getVersions(0).getMd5()).isEqualTo(md5(STABLE));

        run(0, line + " --force");
        assertThat(site.history(NAME).getVersionsList())
                .filteredOn(each -> each.getMd5().equals(md5(stored)))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"config apply DIR --owner git --overwrite", "config import DIR --existing replace"})
    void aDryRunShowsTheRejection(String line) throws Exception {
        listenWith(developer);

        assertThat(run(1, line + " --dry-run")).contains(REJECTION, LISTENER);
    }

    @Test
    void aCopyAndAnUndeleteAreRejectedToo() throws Exception {
        SealRequest forAll =
                SealRequest.newBuilder().setPrefix("").setValue(PASSWORD).build();
        site.publish("source.properties", "password=" + secrets().seal(forAll).getSealed());
        listenWith(developer);

        for (String line : List.of(
                "config copy source.properties --to-name " + NAME + " --overwrite", "config undelete " + NAME)) {
            assertThat(run(1, line)).contains(REJECTION, LISTENER);
            run(0, line + " --force");
            site.delete(NAME);
        }
    }

    @Test
    void listenersOfEveryProtocolAndOfChildNamespacesCount() throws Exception {
        site.inherit("feature", "public");
        listenWith(developer);
        var unused = poll(operator, STABLE, 60_000);
        awaitCurrentListeners(2);
        // This user has the grant for the child, but not for the namespace that stores the value.
        watch(developer, watching("feature/" + NAME)).next();

        assertThatThrownBy(() -> publish(strict(stored)))
                .hasMessageContainingAll(
                        "FAILED_PRECONDITION", LISTENER, "127.0.0.1 (user operator)", "127.0.0.1 (user developer)");
    }

    @Test
    void listenersThatAreNotDeniedDoNotCount() throws Exception {
        site.delete(NAME);
        listen(nacos(application), STABLE);
        watch(developer, watching(NAME).setIgnoresCiphertext(true)).next();
        watch(operator, watching(NAME).setDecrypt(false)).next();

        publish(strict(stored));

        assertThat(site.content(NAME)).isEqualTo(stored);
        assertThat(run(0, "secret status")).doesNotContain("lack the secrets grant");
    }

    @Test
    void noOtherPublishIsRejected() throws Exception {
        listenWith(developer);

        publish(strict("#" + stored + "\npool=2"));
        site.publish(NAME, stored);
        publish(strict(sealed("next")));
        publish(strict(STABLE));

        assertThat(nacos(operator).ask("ConfigPublishRequest", "{" + JSON_NAME + ",'content':'" + stored + "'}"))
                .contains("\"success\":true");
    }

    @Test
    void aGrayVersionCountsOnlyItsClientsUntilItIsPromoted() throws Exception {
        listenWith(developer);

        assertThatThrownBy(() -> publish(gray("127.0.0.7"))).hasMessageContaining(LISTENER);
        long revision = publish(gray("127.0.0.8"));

        PublishConfigRequest.Builder promotion = Site.publication(NAME, stored)
                .setPromotedGray(PromotedGray.newBuilder().setName("first").setRevision(revision));
        assertThatThrownBy(() -> publish(promotion)).hasMessageContaining(LISTENER);
        publish(promotion.setForce(true));
        assertThat(site.content(NAME)).isEqualTo(stored);
    }

    @Test
    void aReadersDryRunNamesNoListener() throws Exception {
        listenWith(operator);
        ApplyConfigsRequest dryRun = ApplyConfigsRequest.newBuilder()
                .setOwner("git")
                .setOverwrite(true)
                .setCheckOnly(true)
                .addFiles(ConfigFile.newBuilder().setDataId(NAME).setContent(stored))
                .build();

        assertThatThrownBy(() -> configs(developer).apply(dryRun))
                .hasMessageContaining("1 that you may not list")
                .hasMessageNotContaining("127.0.0.7");
    }

    @Test
    void theStatusListsTheListenersThatAreDenied() throws Exception {
        listenWith(developer);
        assertThat(run(0, "secret status")).doesNotContain("developer");

        site.publish(NAME, stored);

        assertThat(run(0, "secret status"))
                .containsPattern("public/DEFAULT_GROUP/db.properties +developer .*127.0.0.7");
    }

    private void listenWith(ApiToken token) throws InterruptedException {
        NacosPeer client = nacos(token);
        listen(client, STABLE);
    }

    private static PublishConfigRequest.Builder strict(String content) {
        return Site.publication(NAME, content).setStrict(true);
    }

    private PublishConfigRequest.Builder gray(String address) {
        return strict(stored).setGray("first").setRule(GrayRule.newBuilder().setAddresses(address));
    }

    private long publish(PublishConfigRequest.Builder request) {
        return site.configs().publish(request.build()).getRevision();
    }

    /** Runs a command as the operator, checks its exit code, and returns all that it has printed. */
    private String run(int exitCode, String line) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), operator.secret());
        String whole = line.replace("DIR", directory.toString()) + " --server=127.0.0.1:" + site.port()
                + " --token-file=" + token;
        List<String> words = List.of(whole.split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int actual = ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out);
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString();
    }
}
