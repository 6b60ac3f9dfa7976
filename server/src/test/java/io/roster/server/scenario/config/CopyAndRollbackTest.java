// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code config copy}, and {@code config rollback} without a revision. Each test has its own name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopyAndRollbackTest {

    private static final String COPY = "config copy NAME -n staging --to prod";
    private static final String ROLLBACK = "config rollback NAME -n prod";

    private final String secretKey = SecretKeys.newKey();
    private Site site;
    private Path tokenFile;
    private int tests;
    private String name = "";

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        ApiToken token = ApiToken.random();
        tokenFile = Files.writeString(folder.resolve("token"), token.secret());
        Path users = new UsersText().token(token, "admin", "operate * +secrets").in(folder.resolve("users.json"));
        Path keys = Files.writeString(folder.resolve("keys"), secretKey);
        site = new Site(folder.resolve("data"), Map.of(Setting.USERS, users, Setting.SECRET_KEYS, keys)).as(token);
        site.publish("staging/other", "creates the namespace");
        site.inherit("preview", "staging");
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @BeforeEach
    void nextName() {
        name = "orders-" + ++tests + ".yaml";
    }

    @Test
    void aCopyKeepsTheAttributesAndIsNotRepeated() {
        long source = publish(version("staging", "pool: 5\n")
                .setType("yaml")
                .setDescription("Orders")
                .setApp("shop")
                .setTags("a,b"));

        assertThat(run(3, COPY + " --dry-run --diff")).contains("--- /dev/null", "+pool: 5", "Would copy");
        run(1, "config get NAME -n prod");
        assertThat(run(0, COPY))
                .contains("Created prod/DEFAULT_GROUP/" + name + ". Copied from staging/DEFAULT_GROUP/" + name
                        + " (revision " + source + ')');

        Configuration copy = stored("prod");
        assertThat(List.of(copy.getContent(), copy.getType(), copy.getDescription(), copy.getApp(), copy.getTags()))
                .containsExactly("pool: 5\n", "yaml", "Orders", "shop", "a,b");
        assertThat(copy.getMessage()).startsWith("copied from staging/");
        assertThat(run(0, COPY)).contains("already the same");
        assertThat(stored("prod")).isEqualTo(copy);
    }

    @Test
    void aCopyCanHaveAnotherName() {
        publish(version("staging", "pool: 5\n").setType("yaml"));
        String copy = "config copy NAME -n staging --to-name ";

        assertThat(run(0, copy + "new-NAME")).doesNotContain("warning");
        assertThat(site.content("staging/new-" + name)).isEqualTo("pool: 5\n");
        assertThat(run(3, copy + "NAME.json --dry-run")).contains("keeps the type yaml");
        publish(version("staging", "c2VjcmV0").setEncryptedDataKey("key"));
        assertThat(run(3, copy + "plain-NAME --dry-run")).contains("cipher- prefix");
    }

    @Test
    void aDifferentTargetIsShownAndReplacedOnlyOnRequest() {
        publish(version("staging", "pool: 5\n"));
        long seen = publish(version("prod", "pool: 2\n").setDescription("Live"));

        assertThat(run(1, COPY + " --diff")).contains("-pool: 2", "+pool: 5");
        assertThat(run(1, COPY)).contains("The content differs", "description: \"Live\" -> \"\"", "--overwrite");
        long later = publish(version("prod", "pool: 3\n"));
        assertThat(run(1, COPY + " --if-revision " + seen)).contains("aborted");
        assertThat(stored("prod").getContent()).isEqualTo("pool: 3\n");

        run(0, COPY + " --if-revision " + later);
        assertThat(stored("prod").getContent()).isEqualTo("pool: 5\n");
    }

    @Test
    void aCopyDoesNotReplaceAChangeThatArrivesMeanwhile() {
        publish(version("staging", "pool: 5\n"));
        publish(version("prod", "pool: 2\n"));

        assertThat(run(1, COPY + " --overwrite --diff", publishingAfter("+pool: 5")))
                .contains("aborted");
        assertThat(stored("prod").getContent()).isEqualTo("by: colleague\n");
    }

    @Test
    void aCopyIsCheckedByItsNameEvenIfItsTypeIsText() {
        publish(version("staging", "pool: [\n").setType("text"));

        assertThat(run(1, COPY)).contains(name + " is not valid YAML: line ", "anyway with --force");
        assertThatThrownBy(() -> publish(version("prod", "pool: [\n").setType("yaml")))
                .hasMessageContaining("force the publish")
                .hasMessageNotContaining("--force");
        run(3, COPY + " --force --dry-run");
        run(1, "config get NAME -n prod");
        run(0, COPY + " --force");
        assertThat(stored("prod").getType()).isEqualTo("text");
    }

    @Test
    void aSealedValueIsCopiedOnlyWithinItsScopeAndNeverDecrypted() {
        String sealed = SecretKeys.parse(secretKey)
                .seal("hunter2-hunter2", new SecretScope("staging", "", true))
                .text();
        publish(version("staging", "password: " + sealed + '\n'));

        assertThat(run(1, COPY + " --force"))
                .contains("sealed for staging/*", "roster secret seal " + name + " -n prod")
                .doesNotContain("hunter2");
        run(1, "config get NAME -n prod");

        assertThat(run(3, "config copy NAME -n staging --to-group PAY --dry-run --diff"))
                .doesNotContain("hunter2");
        run(0, "config copy NAME -n staging --to-group PAY");
        assertThat(run(0, "config get NAME -n staging -g PAY")).contains(sealed);
        assertThat(run(0, "config get NAME -n staging -g PAY --decrypt")).contains("hunter2-hunter2");
    }

    @Test
    void inheritedVersionsAreCopiedAndProtected() {
        publish(version("staging", "pool: 5\n"));
        assertThat(run(0, "config copy NAME -n preview --to prod")).contains("inherited from staging");

        publish(version("prod", "pool: 2\n"));
        assertThat(run(3, "config copy NAME -n prod --to preview --dry-run -o yaml"))
                .containsPattern("revision: .?[1-9]");
        assertThat(run(1, "config copy NAME -n prod --to preview")).contains("inherits a different version");
        assertThat(run(0, "config copy NAME -n prod --to preview --overwrite")).contains("no longer inherits");
        assertThat(stored("preview").getContent()).isEqualTo("pool: 2\n");
        assertThat(stored("staging").getContent()).isEqualTo("pool: 5\n");
    }

    @Test
    void onlyTheStableVersionIsCopiedAndARolloutEndsOnlyOnRequest() {
        publish(version("staging", "pool: 5\n"));
        publish(gray("staging"));
        startRollout("staging");
        startRollout("prod");

        assertThat(run(1, COPY)).contains("because a rollout of prod/");
        assertThat(run(0, COPY + " --overwrite"))
                .contains("gray version trial is not copied", "new content is not copied", "copying ends it");
        assertThat(stored("prod").getContent()).isEqualTo("pool: 5\n");
    }

    @Test
    void aRollbackSkipsGrayVersionsAndEqualContentAndASecondOneUndoesIt() {
        long good = publish(version("prod", "pool: 5\n"));
        publish(version("prod", "pool: 0\n"));
        publish(gray("prod"));
        long described = publish(version("prod", "pool: 0\n").setDescription("Orders"));

        assertThat(run(0, ROLLBACK)).contains("Rolled back to revision " + good + '.', "gray version trial stays");
        assertThat(stored("prod").getContent()).isEqualTo("pool: 5\n");
        assertThat(run(0, ROLLBACK)).contains("Rolled back to revision " + described + '.');
    }

    @Test
    void aRollbackRestoresADeletedConfiguration() {
        publish(version("prod", "pool: 1\n"));
        long last = publish(version("prod", "pool: 2\n"));
        run(0, "config delete NAME -n prod");

        assertThat(run(0, ROLLBACK)).contains("Rolled back to revision " + last + '.');
    }

    @Test
    void aRollbackWithoutEarlierContentSaysWhy() {
        assertThat(run(1, ROLLBACK)).contains("not found");
        publish(version("staging", "pool: 1\n"));
        assertThat(run(1, "config rollback NAME -n staging")).contains("no earlier stable version");
        assertThat(run(1, "config rollback NAME -n preview")).contains("inherited from namespace staging");
        publish(version("preview", "pool: 2\n"));
        assertThat(run(1, "config rollback NAME -n preview")).contains("roster config delete");
    }

    @Test
    void anInheritedConfigurationIsDeletedOnlyWhereItIsStored() {
        publish(version("staging", "pool: 1\n"));

        assertThat(run(1, "config delete NAME -n preview")).contains("inherited from namespace staging");
    }

    @Test
    void aRollbackLeavesARunningRolloutToItsOwnCommand() {
        publish(version("prod", "pool: 1\n"));
        long stable = publish(version("prod", "pool: 2\n"));
        startRollout("prod");

        assertThat(run(1, ROLLBACK)).contains("roster rollout abort " + name + " -n prod");
        assertThat(stored("prod").getRevision()).isEqualTo(stable);

        assertThat(run(0, "rollout abort NAME -n prod")).startsWith("Rolled back to revision " + stable + ": ");
        assertThat(run(0, "config history NAME -n prod"))
                .containsSubsequence("rollout ended", "rollout started (5%:10m,25%:10m,100%:10m)", "published");
    }

    @Test
    void aRollbackDoesNotReplaceAChangeThatArrivesMeanwhile() {
        publish(version("prod", "pool: 1\n"));
        publish(version("prod", "pool: 2\n"));
        run(0, "config delete NAME -n prod");

        assertThat(run(1, ROLLBACK, publishingAfter("this restores it"))).contains("aborted");
        assertThat(stored("prod").getContent()).isEqualTo("by: colleague\n");
    }

    /** An output that publishes in prod once it has received a string, between the command's read and its write. */
    private StringWriter publishingAfter(String awaited) {
        return new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
                super.write(text, offset, length);
                if (text.contains(awaited)) {
                    publish(version("prod", "by: colleague\n"));
                }
            }
        };
    }

    private ConfigKey key(String namespace) {
        return ConfigKey.newBuilder().setNamespace(namespace).setDataId(name).build();
    }

    private PublishConfigRequest.Builder version(String namespace, String content) {
        return PublishConfigRequest.newBuilder().setKey(key(namespace)).setContent(content);
    }

    private PublishConfigRequest.Builder gray(String namespace) {
        return version(namespace, "pool: 77\n")
                .setGray("trial")
                .setRule(GrayRule.newBuilder().setPercent(100));
    }

    private long publish(PublishConfigRequest.Builder request) {
        return site.configs().publish(request.build()).getRevision();
    }

    private void startRollout(String namespace) {
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(version(namespace, "pool: 99\n"))
                        .build());
    }

    private Configuration stored(String namespace) {
        return site.configs()
                .get(GetConfigRequest.newBuilder()
                        .setKey(key(namespace))
                        .setStable(true)
                        .build());
    }

    private String run(int exitCode, String line) {
        return run(exitCode, line, new StringWriter());
    }

    private String run(int exitCode, String line, StringWriter printed) {
        List<String> words = new ArrayList<>(List.of(line.replace("NAME", name).split(" ", -1)));
        words.addAll(List.of("--server=127.0.0.1:" + site.port(), "--token-file=" + tokenFile));
        PrintWriter out = new PrintWriter(printed);
        int actual = ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out);
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString();
    }
}
