// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.JsonFormat;
import io.grpc.Context;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.ParameterException;

/** {@code config apply} and canary rollouts together, against real servers. */
@Tag("commands")
class ApplyRolloutsTest extends Sites {

    private static final String OLD = "pool: 1";
    private static final String NEW = "pool: 2";
    private static final String BAD = "pool: 0";
    private static final String APPLY = "config apply DIR --owner shop";
    private static final String QUICK = APPLY + " --rollout 100%:100ms";

    /** Its rollouts last until the test ends them. */
    private static final String SLOW = APPLY + " --rollout 100%:1h";

    @SuppressWarnings("NullAway.Init") // Each test starts the server that it needs.
    private Site site;

    private int port;

    @Test
    void aContentThatWasRolledBackIsAConflictUntilTheNextPublish() throws IOException {
        applied(Map.of(Setting.CONFIG_HISTORY_VERSIONS, 1), "a.yaml", "b.yaml");
        listener("a.yaml");
        write(BAD, "a.yaml", "b.yaml");
        run(3, "rollout start a.yaml DIR/a.yaml");
        restart();

        assertThat(run(1, APPLY + " --force --take-over")).containsPattern("a.yaml .*was rolled back.*--overwrite");
        assertThat(run(3, APPLY + " --dry-run --json")).contains("CONFLICT_ROLLED_BACK");
        assertThat(contents("a.yaml", "b.yaml")).containsOnly(OLD);

        site.publish("a.yaml", OLD);
        assertThat(run(0, APPLY)).contains("Applied 2 changes");
    }

    @Test
    void eachContentThatWasAbortedSinceTheLastPublishNeedsOverwrite() throws IOException {
        applied("a.yaml");
        for (String content : List.of(BAD, NEW)) {
            write(content, "a.yaml");
            run(0, "rollout start a.yaml DIR/a.yaml --detach");
            run(0, "rollout abort a.yaml");
        }

        assertThat(run(1, APPLY)).contains("aborted");
        assertThat(run(1, QUICK)).contains("aborted");
        write("pool: 3", "a.yaml");
        assertThat(run(3, APPLY + " --dry-run --json")).doesNotContain("CONFLICT");
        write(BAD, "a.yaml");
        assertThat(run(1, APPLY)).contains("was rolled back");
        assertThat(run(3, QUICK + " --overwrite --dry-run")).containsPattern("a.yaml +replace +yes");
        assertThat(run(0, APPLY + " --overwrite")).contains("warning: DEFAULT_GROUP/a.yaml: this content was rolled");
        assertThat(site.content("a.yaml")).isEqualTo(BAD);
    }

    @Test
    void filesWithListenersAreRolledOutAndTheOthersFollow() throws IOException {
        applied("a.yaml", "b.yaml", "gone.yaml", "quiet.yaml");
        Stream.of("a.yaml", "b.yaml", "gone.yaml", "new.yaml").forEach(this::listener);
        write(NEW, "a.yaml", "b.yaml", "new.yaml", "quiet.yaml");
        Files.delete(file("gone.yaml"));

        assertThat(run(3, QUICK + " --prune --dry-run"))
                .containsPattern("new.yaml +add +yes")
                .containsPattern("quiet.yaml +replace +no")
                .contains("gone.yaml: a deletion is not rolled out");
        assertThat(run(0, "rollout list --all")).hasLineCount(1);
        assertThat(run(0, QUICK + " --prune -m abc123"))
                .containsSubsequence("a.yaml: Published for all", "b.yaml: 100 %", "new.yaml: Published for all")
                .containsPattern("Updated: .*a.yaml, .*b.yaml, .*quiet.yaml\\.")
                .contains("Created: public/DEFAULT_GROUP/new.yaml.")
                .contains("Deleted: public/DEFAULT_GROUP/gone.yaml.");

        assertThat(contents("a.yaml", "b.yaml", "new.yaml", "quiet.yaml", "gone.yaml"))
                .containsExactly(NEW, NEW, NEW, NEW, "");
        assertThat(run(0, "config get new.yaml --json")).contains("abc123", "\"type\":\"yaml\"");
        assertThat(run(0, QUICK + " --prune")).contains("No changes.");
    }

    @Test
    void theFirstRollbackStopsTheRestAndLeavesNoDrift() throws IOException {
        applied("a.yaml", "b.yaml", "c.yaml", "gone.yaml", "quiet.yaml");
        Stream.of("a.yaml", "b.yaml").forEach(this::listener);
        ProxiedProgram last = listener("c.yaml");
        write(NEW, "a.yaml", "c.yaml", "quiet.yaml");
        write(BAD, "b.yaml");
        Files.delete(file("gone.yaml"));

        assertThat(run(3, QUICK + " --prune"))
                .contains("pool is too small", "Updated: public/DEFAULT_GROUP/a.yaml.")
                .containsPattern("Not applied: .*b.yaml, .*c.yaml, .*quiet.yaml, .*gone.yaml");
        assertThat(run(1, APPLY)).contains("was rolled back");
        assertThat(run(3, QUICK + " --prune")).contains("b.yaml: this content was rolled back", "Published: nothing.");
        assertThat(contents("b.yaml", "c.yaml", "gone.yaml", "quiet.yaml")).containsOnly(OLD);
        assertThat(last.hasReceived(NEW)).isFalse();

        write("pool: 3", "a.yaml", "b.yaml");
        assertThat(run(0, APPLY)).contains("Applied 4 changes");
    }

    @Test
    void aNewFileThatWasRolledBackHasNoOwnerAndIsNotTakenForDeleted() throws IOException {
        applied("a.yaml");
        listener("new.yaml");
        write(BAD, "new.yaml");
        List<String> lines = run(3, QUICK + " --json")
                .lines()
                .filter(each -> !each.startsWith("roster: "))
                .toList();

        JsonFormat.parser().merge(lines.get(0), ApplyConfigsResponse.newBuilder());
        Rollout.Builder end = Rollout.newBuilder();
        JsonFormat.parser().merge(lines.get(lines.size() - 1), end);
        assertThat(end.getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ROLLED_BACK);
        assertThat(end.getKey().getDataId()).isEqualTo("new.yaml");
        assertThat(run(1, APPLY)).contains("was rolled back");
        write(NEW, "new.yaml");
        assertThat(run(0, APPLY)).contains("Applied 1 change");
    }

    @Test
    void aRolloutThatOutlivesItsCommandIsNoManualChange() throws Exception {
        applied("a.yaml", "b.yaml");
        listener("a.yaml");
        write(NEW, "a.yaml", "b.yaml");
        Running first = new Running(SLOW).awaitOutput("a.yaml: 100 %");
        assertThat(first.interrupt()).contains("Published: nothing.", "Not confirmed: DEFAULT_GROUP/a.yaml");
        write(OLD, "a.yaml");
        assertThat(run(1, QUICK)).contains("a rollout is running");
        restart();
        run(0, "rollout promote a.yaml");

        write("pool: 3", "a.yaml");
        assertThat(run(0, APPLY)).contains("Applied 2 changes");
    }

    @Test
    void aSecondRunFollowsTheRunningRolloutFirst() throws Exception {
        applied("a.yaml", "b.yaml");
        ProxiedProgram waiting = listener("a.yaml");
        listener("b.yaml");
        write(NEW, "b.yaml");
        new Running(SLOW).awaitOutput("b.yaml: 100 %").interrupt();
        write(NEW, "a.yaml");

        assertThat(run(1, APPLY)).contains("a rollout is running");
        Running second = new Running(QUICK).awaitOutput("b.yaml: 100 %");
        assertThat(waiting.hasReceived(NEW)).isFalse();
        run(0, "rollout promote b.yaml");

        assertThat(second.end(0)).contains("keeps its steps 100%:1h");
        assertThat(contents("a.yaml", "b.yaml")).containsOnly(NEW);
    }

    @Test
    void overwriteDoesNotCoverAChangeThatIsMadeDuringARollout() throws Exception {
        applied("a.yaml", "b.yaml");
        listener("a.yaml");
        write(NEW, "a.yaml", "b.yaml");
        Running command = new Running(SLOW + " --overwrite").awaitOutput("a.yaml: 100 %");
        site.publish("b.yaml", "pool: hotfix");
        run(0, "rollout promote a.yaml");

        assertThat(command.end(1)).contains("b.yaml has changed", "Updated: public/DEFAULT_GROUP/a.yaml.");
        assertThat(site.content("b.yaml")).isEqualTo("pool: hotfix");
    }

    @Test
    void aFileThatLosesItsListenersBeforeItsTurnIsNotPublished() throws Exception {
        applied("a.yaml", "b.yaml");
        listener("a.yaml");
        Context.CancellableContext watch = Context.current().withCancellation();
        watch.run(() -> listener("b.yaml"));
        write(NEW, "a.yaml", "b.yaml");
        Running command = new Running(SLOW + " --exclude user:batch").awaitOutput("a.yaml: 100 %");
        assertThat(run(0, "rollout status a.yaml")).containsPattern("batch +excluded");
        watch.close();
        eventually(() -> assertThat(run(0, "config listeners b.yaml")).hasLineCount(1));
        run(0, "rollout promote a.yaml");

        assertThat(command.end(1)).contains("b.yaml has lost its listeners");
        assertThat(site.content("b.yaml")).isEqualTo(OLD);
    }

    @Test
    void theRunningRolloutOfANewFileHasItsOwner() throws Exception {
        applied("a.yaml");
        listener("new.yaml");
        write(NEW, "new.yaml");
        new Running(SLOW).awaitOutput("new.yaml: 100 %").interrupt();
        Files.move(file("a.yaml"), folder.resolve("a.yaml"));
        assertThat(run(1, "config apply DIR --owner other --rollout 100%:1h")).contains("its owner is shop");
        Files.move(folder.resolve("a.yaml"), file("a.yaml"));
        Files.delete(file("new.yaml"));
        assertThat(run(1, APPLY + " --prune")).containsPattern("new.yaml .*a rollout is running");

        run(0, "rollout promote new.yaml");
        run(0, APPLY + " --prune");
        assertThat(site.content("new.yaml")).isEmpty();
    }

    @Test
    void aManualChangeSurvivesTheRollbackOfWhatShouldOverwriteIt() throws IOException {
        applied("a.yaml");
        listener("a.yaml");
        site.publish("a.yaml", "pool: hotfix");
        write(BAD, "a.yaml");
        run(3, QUICK + " --overwrite");

        write(NEW, "a.yaml");
        assertThat(run(1, APPLY)).contains("changed since the last apply");
    }

    @Test
    void aProblemOfAnyFileStopsEverythingBeforeTheFirstRollout() throws IOException {
        applied("a.yaml", "z.yaml");
        listener("a.yaml");
        write(NEW, "a.yaml");
        assertThat(run(1, APPLY + " --rollout 5%")).contains("steps");
        assertThatThrownBy(() -> run(2, APPLY + " --exclude user:batch"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("--rollout");
        write("pool: [", "z.yaml");
        assertThat(run(1, QUICK)).contains("--force");
        write("pool: roster-sealed.v1.broken", "z.yaml");
        assertThat(run(1, QUICK)).contains("sealed");
        write(NEW, "z.yaml");
        site.publish("z.yaml", "pool: hotfix");
        assertThat(run(1, QUICK)).contains("changed since the last apply");

        assertThat(run(0, "rollout list --all")).hasLineCount(1);
        assertThat(site.content("a.yaml")).isEqualTo(OLD);
    }

    @Test
    void aListenerOfAnInheritingNamespaceCounts() throws IOException {
        use(site("one"));
        site.inherit("base", "");
        site.inherit("child", "base");
        write(OLD, "a.yaml");
        run(0, QUICK + " -n base");
        listener("child/a.yaml");
        write(BAD, "a.yaml");

        run(3, QUICK + " -n base");
        run(3, QUICK + " -n child");
        assertThat(site.content("child/a.yaml")).isEqualTo(OLD);
    }

    @Test
    void eachRolloutNeedsItsPermissionBeforeTheFirstOneStarts() throws IOException {
        ApiToken admin = ApiToken.random();
        ApiToken ci = ApiToken.random();
        new UsersText()
                .token(admin, "admin", "operate *")
                .token(ci, "ci", "write *", "operate * DEFAULT_GROUP/a.yaml")
                .in(folder.resolve("users.json"));
        use(site("one", Map.of(Setting.USERS, folder.resolve("users.json"))).as(admin));
        String line = QUICK + " --token-file " + Files.writeString(folder.resolve("token"), ci.secret());
        write(OLD, "a.yaml", "b.yaml");
        run(0, line);
        ProxiedProgram first = listener("a.yaml");
        listener("b.yaml");
        write(NEW, "a.yaml", "b.yaml");

        run(3, line + " --dry-run");
        assertThat(run(1, line)).contains("permission denied");
        assertThat(first.hasReceived(NEW)).isFalse();
        write(OLD, "b.yaml");
        run(0, line);
    }

    @Test
    void aFileWithASealedValueIsRolledOutAsItIsStored() throws IOException {
        ApiToken admin = ApiToken.random();
        Path users = folder.resolve("users.json");
        new UsersText().token(admin, "admin", "operate * +secrets").in(users);
        Path keys = Files.writeString(folder.resolve("keys"), SecretKeys.newKey());
        use(site("one", Map.of(Setting.USERS, users, Setting.SECRET_KEYS, keys)).as(admin));
        String line = QUICK + " --token-file " + Files.writeString(folder.resolve("token"), admin.secret());
        String stored = "password: "
                + SecretsGrpc.newBlockingStub(site.configs().getChannel())
                        .seal(SealRequest.newBuilder()
                                .setConfig("DEFAULT_GROUP/a.yaml")
                                .setValue("correct-horse")
                                .build())
                        .getSealed();
        listener("a.yaml");
        write(stored, "a.yaml");

        assertThat(run(0, line)).contains("Published for all").doesNotContain("correct-horse");
        assertThat(site.content("a.yaml")).isEqualTo(stored);
        assertThat(run(0, line)).contains("No changes.");
    }

    @Test
    void aServerThatHasJustStartedDoesNotKnowThatNobodyListens() throws IOException {
        applied(Map.of(Setting.STARTUP_GRACE, 600_000), "a.yaml");
        write(NEW, "a.yaml");

        assertThat(run(1, QUICK + " --overwrite")).contains("may have listeners", "starting");
        assertThat(site.content("a.yaml")).isEqualTo(OLD);
    }

    @Test
    void listenersOfOtherMembersCountAndASilentMemberMayHaveSome() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        use(members.get(0));
        write(OLD, "a.yaml", "b.yaml");
        run(0, APPLY);
        new ProxiedProgram("a.yaml", "orders", "127.0.1.1", BAD).connect(members.get(1));
        write(NEW, "a.yaml", "b.yaml");
        eventually(() -> assertThat(run(3, QUICK + " --dry-run"))
                .containsPattern("a.yaml +replace +yes")
                .containsPattern("b.yaml +replace +no *\n"));

        members.get(2).close();
        eventually(() -> assertThat(run(1, QUICK)).containsPattern("b.yaml .*may have listeners"));
        assertThat(contents("a.yaml", "b.yaml")).containsOnly(OLD);
    }

    private void applied(String... names) throws IOException {
        applied(Map.of(), names);
    }

    private void applied(Map<Setting, Object> settings, String... names) throws IOException {
        use(site("one", settings));
        write(OLD, names);
        run(0, APPLY);
    }

    private void use(Site next) {
        site = next;
        port = next.port();
    }

    private void restart() throws IOException {
        site.close();
        use(site("one"));
    }

    private ProxiedProgram listener(String name) {
        return new ProxiedProgram(name, "orders", "127.0.1.1", BAD).connect(site);
    }

    private List<String> contents(String... names) {
        return Stream.of(names).map(site::content).toList();
    }

    private Path file(String name) {
        return folder.resolve("git").resolve(name);
    }

    private void write(String content, String... names) throws IOException {
        Files.createDirectories(file(""));
        for (String name : names) {
            Files.writeString(file(name), content);
        }
    }

    private String run(int exitCode, String line) {
        StringWriter printed = new StringWriter();
        assertThat(run(line, printed)).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString();
    }

    private int run(String line, StringWriter printed) {
        List<String> words = Stream.of((line + " --server=127.0.0.1:" + port).split(" ", -1))
                .map(word -> word.replace("DIR", file("").toString()))
                .toList();
        PrintWriter out = new PrintWriter(printed);
        return ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out);
    }

    /** A command on a thread of its own. */
    private final class Running {

        private final StringWriter printed = new StringWriter();
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();
        private final CompletableFuture<Integer> exitCode;

        Running(String line) {
            exitCode = CompletableFuture.supplyAsync(
                    () -> {
                        thread.complete(Thread.currentThread());
                        return run(line, printed);
                    },
                    Threads.oneEach("command"));
        }

        Running awaitOutput(String text) {
            eventually(() -> assertThat(printed.toString()).contains(text));
            return this;
        }

        String interrupt() throws Exception {
            thread.join().interrupt();
            exitCode.handle((code, failure) -> true).get(1, TimeUnit.MINUTES);
            return printed.toString();
        }

        String end(int expected) throws Exception {
            assertThat(exitCode.get(1, TimeUnit.MINUTES)).as("%s", printed).isEqualTo(expected);
            return printed.toString();
        }
    }
}
