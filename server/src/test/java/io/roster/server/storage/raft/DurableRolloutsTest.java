// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.client.ClientHosts;
import io.roster.server.config.Application;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigCommand.Condition;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Ownership;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.NetworkMap;
import io.roster.server.core.model.Zones;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.text.RolloutText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each command passes through its stored form, and each test ends with a snapshot. */
class DurableRolloutsTest {

    private static final ConfigKey DB = new ConfigKey("test", "shop", "db");
    private static final ConfigKey CHILD = DB.in("pr");
    private static final Steps STEPS = Steps.of("50:1m,100:1m");
    private static final HistoryLimits LIMITS =
            new HistoryLimits(3, Duration.ofDays(30).toMillis());
    private static final ConfigClient CHOSEN = client("ann", "first");
    private static final ConfigClient OTHER = client("ann", "second");

    @TempDir
    private Path folder;

    private final List<ContentStore> stores = new ArrayList<>();
    private DurableState state;
    private long nowMs = 1_000;

    @BeforeEach
    void create() {
        state = new DurableState(
                opened(DurableStore.contentsIn(folder)),
                new Budget("config memory", 1 << 20, 1, "delete some"),
                new Zones(NetworkMap.EMPTY));
        state.apply(new NamespaceCommand.Put(
                new Namespace("pr", "", "").withParent("test"), DeclareService.Condition.ALWAYS));
        apply(publish("", "stable"));
    }

    @AfterEach
    void aSnapshotHasTheSameState() throws IOException {
        state.snapshot().writeTo(folder.resolve("snapshot"));
        assertThatItIsEqual(load("snapshot"));
        // An open store writes its files later, perhaps while the directory is being deleted.
        stores.forEach(ContentStore::close);
    }

    @Test
    void onlyChosenClientsGetTheVersionAndAllStepsHaveOneRevision() throws IOException {
        apply(start(DB));
        assertThat(read(DB, CHOSEN)).isEqualTo("ROLLOUT canary");
        assertThat(read(DB, OTHER)).isEqualTo("OWN stable");
        assertThat(read(DB, client("eve", "first"))).isEqualTo("OWN stable");
        assertThat(read(CHILD, CHOSEN)).isEqualTo("INHERITED stable");

        update(places(place(DB, CHOSEN, Presence.PRESENT), place(CHILD, OTHER, Presence.PRESENT))
                .withStep(1, 2));

        assertThat(read(CHILD, OTHER)).isEqualTo("ROLLOUT canary");
        assertThat(state.configs().revision()).isEqualTo(rollout(DB).revision());
    }

    @Test
    void aStartingClientTakesAPlaceOnlyOnce() throws IOException {
        apply(start(DB));
        ConfigCommand take = new ConfigCommand.TakePlace(
                DB, rollout(DB).revision(), place(DB, OTHER, Presence.PRESENT), CHOSEN.identity(DB.namespace()));

        apply(take);

        assertThat(format(take)).isEqualTo(4);
        assertThat(read(DB, OTHER)).isEqualTo("ROLLOUT canary");
        assertThat(read(DB, CHOSEN)).isEqualTo("OWN stable");
        Place third = place(DB, client("ann", "third"), Presence.PRESENT);
        for (ListenerIdentity from : Arrays.asList(CHOSEN.identity(DB.namespace()), null)) {
            assertThatThrownBy(() ->
                            apply(new ConfigCommand.TakePlace(DB, rollout(DB).revision(), third, from)))
                    .hasMessageContaining("has changed meanwhile");
        }
    }

    @Test
    void aClientThatHasStoppedOrIsExcludedGetsTheStableVersion() throws IOException {
        apply(start(DB));
        Progress held = rollout(DB).progress();

        update(places(place(DB, CHOSEN, Presence.STOPPED)));
        assertThat(read(DB, CHOSEN)).isEqualTo("OWN stable");
        update(places(place(DB, CHOSEN, Presence.BROKEN)));
        assertThat(read(DB, CHOSEN)).isEqualTo("ROLLOUT canary");
        update(held.withExclusions(List.of(
                new Exclusion(Exclusion.Kind.CLIENT, CHOSEN.identity("test").id()))));
        assertThat(read(DB, CHOSEN)).isEqualTo("OWN stable");
        update(held.withExclusions(List.of(new Exclusion(Exclusion.Kind.USER, "ann"))));
        assertThat(read(DB, CHOSEN)).isEqualTo("OWN stable");
    }

    @Test
    void listenersAreNotifiedOnlyIfOtherClientsGetTheVersion() {
        apply(start(DB));
        List<ConfigKey> notified = new ArrayList<>();
        ChangeListeners listeners = new ChangeListeners(lineage -> {});
        listeners.show(state);
        listeners.addForConfigs(notified::add);
        long digest = state.digest();

        update(rollout(DB).progress().withPause(change("lunch")));
        listeners.show(state);
        assertThat(notified).isEmpty();
        assertThat(state.digest()).isNotEqualTo(digest);

        update(places(place(DB, OTHER, Presence.PRESENT)));
        listeners.show(state);
        assertThat(notified).containsExactly(DB, CHILD);
    }

    @Test
    void aDecisionOnOutdatedStateIsRejected() {
        apply(start(DB));
        ConfigCommand late = end(DB, Outcome.Kind.PROMOTED);
        update(rollout(DB).progress().withPause(change("")));
        assertThatThrownBy(() -> apply(late)).hasMessageContaining("has changed meanwhile");
        assertThatThrownBy(() -> apply(start(DB))).hasMessageContaining("is running");

        apply(end(DB, Outcome.Kind.ABORTED));
        apply(start(DB));
        assertThatThrownBy(() -> apply(late)).hasMessageContaining("has changed meanwhile");
    }

    @Test
    void aRolloutInAChildComesBeforeWhatItInherits() throws IOException {
        apply(start(CHILD));
        assertThat(read(CHILD, CHOSEN)).isEqualTo("ROLLOUT canary");
        assertThat(read(CHILD, OTHER)).isEqualTo("INHERITED stable");

        apply(end(CHILD, Outcome.Kind.PROMOTED));

        assertThat(read(CHILD, OTHER)).isEqualTo("OWN canary");
        assertThat(read(DB, CHOSEN)).isEqualTo("OWN stable");
        assertThat(state.configs().stableAttributes(CHILD).type()).isEqualTo("yaml");
    }

    @Test
    void eachChangeOfTheStableVersionSupersedesIt() throws IOException {
        for (ConfigCommand command : List.of(
                new ConfigCommand.Rollback(DB, 1, Condition.NONE, change("finished")),
                publish("", "newer"),
                remove("", "finished"))) {
            apply(start(DB));
            apply(command);
            assertThat(outcome()).isEqualTo(Outcome.Kind.SUPERSEDED);
            assertThat(read(DB, CHOSEN)).isEqualTo(read(DB, OTHER));
        }
    }

    @Test
    void grayNamesAndMessagesNeitherStartNorEndOne() throws IOException {
        apply(ConfigCommand.MigrateRollout.before(DB, publish(STEPS.gray(), "forged")));
        assertThat(state.configs().rollingOut()).isEmpty();
        apply(ConfigCommand.MigrateRollout.before(DB, remove(STEPS.gray(), "finished")));
        assertThat(entry(DB).lastRollout()).isNull();

        apply(start(DB));
        assertThatThrownBy(() -> apply(remove(STEPS.gray(), "finished"))).hasMessageContaining("is running");
        apply(publish(STEPS.gray(), "plain"));
        apply(end(DB, Outcome.Kind.ABORTED));
        assertThat(read(DB, CHOSEN)).isEqualTo("GRAY plain");
    }

    @Test
    void oneNamespaceCannotUseUpTheRolloutsOfAnother() {
        IntStream.range(0, 100).forEach(i -> apply(start(new ConfigKey("busy", "shop", "x" + i))));
        assertThatThrownBy(() -> apply(start(DB.in("busy")))).hasMessageContaining("100 of them run in namespace busy");

        apply(start(DB));

        assertThat(state.configs().rollingOut()).hasSize(101);
    }

    @Test
    void itDoesNotStartIfAQuotaWouldRejectItsPromotion() {
        apply(new ConfigCommand.SetQuota(new ConfigQuota("test", "", 1, 0)));
        apply(new ConfigCommand.SetQuota(new ConfigQuota("pr", "", 0, 3)));

        assertThatThrownBy(() -> apply(start(new ConfigKey("test", "shop", "new"))))
                .hasMessageContaining("its quota");
        assertThatThrownBy(() -> apply(start(CHILD))).hasMessageContaining("has 6 bytes");
        apply(start(DB));
        assertThat(state.configs().rollingOut()).containsExactly(entry(DB));
    }

    @Test
    void withFullMemoryItCannotGrowButCanPauseAndEnd() {
        Budget memory = state.configs().memory();
        apply(start(DB));
        long running = memory.used();
        Progress two = places(place(DB, CHOSEN, Presence.PRESENT), place(DB, OTHER, Presence.PRESENT));
        update(two);
        assertThat(memory.used()).isGreaterThan(running);
        update(Progress.NONE);
        memory.count("", memory.max());

        assertThatThrownBy(() -> update(two)).hasMessageContaining("config memory");
        update(Progress.NONE.withPause(change("full")));
        apply(end(DB, Outcome.Kind.ROLLED_BACK));

        memory.count("", -memory.max());
    }

    @Test
    void aRestoredBackupHasAllProgressAndTheContentOfAnOldRollout() throws IOException {
        apply(start(DB));
        Progress progress = new Progress(
                1,
                7,
                60_000,
                3,
                List.of(place(DB, CHOSEN, Presence.BROKEN).with(Place.Mark.SETTLED)),
                List.of(new Participant(
                        new Application("pr", "", "eve"),
                        Participant.Role.LONE,
                        1,
                        9_000,
                        Set.of(Participant.Mark.REACHED))),
                List.of(
                        new Failure(
                                OTHER.identity("pr"),
                                "billing",
                                "127.0.0.5:80",
                                Failure.Kind.STOPPED_EARLY,
                                RolloutText.CANARY_STOPPED_EARLY.of()),
                        new Failure(
                                OTHER.identity("pr"),
                                "billing",
                                "127.0.0.5:80",
                                Failure.Kind.CRASHED,
                                RolloutText.CANARY_CRASHED.of())),
                List.of(new Exclusion(Exclusion.Kind.USER, "eve"), new Exclusion(Exclusion.Kind.APP, "report")),
                change("lunch"));
        update(progress);
        nowMs += 2 * LIMITS.ageMs();
        IntStream.range(0, 5).forEach(i -> apply(publish("trial", "other")));
        apply(remove("trial", ""));

        state.save(folder.resolve("backup"));
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        Path data = Files.createDirectory(folder.resolve("data"));
        files.restore(folder.resolve("backup"), data);
        files.backUp(data, folder.resolve("restored"));
        DurableState restored = load("restored");

        assertThatItIsEqual(restored);
        state = restored;
        assertThat(rollout(DB).progress()).isEqualTo(progress);
        assertThat(read(DB, CHOSEN)).isEqualTo("ROLLOUT canary");
    }

    @Test
    void aRolloutInTheReleasedFormEndsWithItsOutcome() throws IOException {
        startReleased();
        applyInTheReleasedForm(remove(STEPS.gray(), "stopped by an operator"));
        assertThat(outcome()).isEqualTo(Outcome.Kind.ABORTED);

        startReleased();
        applyInTheReleasedForm(remove(STEPS.gray(), "finished, says a writer"));
        assertThat(outcome()).isEqualTo(Outcome.Kind.ABORTED);

        startReleased();
        applyInTheReleasedForm(new ConfigCommand.Batch(
                List.of(publish("", "canary"), remove(STEPS.gray(), "finished by an operator"))));
        assertThat(outcome()).isEqualTo(Outcome.Kind.PROMOTED);
        assertThat(read(DB, OTHER)).isEqualTo("OWN canary");
        assertThat(format(start(DB))).isEqualTo(3);
    }

    @Test
    void aRunningRolloutIsMigratedOnceAndKeepsItsStepAndRevision() throws IOException {
        apply(publish(STEPS.gray(), "canary"));
        Rollout released = rollout(DB);
        assertThatThrownBy(() -> apply(ConfigCommand.MigrateRollout.before(DB, remove(STEPS.gray(), ""))))
                .hasMessageContaining("is running");
        ConfigCommand migrate = new ConfigCommand.MigrateRollout(
                DB, released.revision(), released.progress().withPlaces(List.of(place(DB, CHOSEN, Presence.PRESENT))));

        apply(migrate);

        assertThat(rollout(DB).step().percent()).isEqualTo(100);
        assertThat(rollout(DB).version()).isEqualTo(released.version());
        assertThat(read(DB, CHOSEN)).isEqualTo("ROLLOUT canary");
        assertThat(read(DB, OTHER)).isEqualTo("OWN stable");
        assertThatThrownBy(() -> apply(migrate)).hasMessageContaining("has changed meanwhile");
    }

    @Test
    void aMigratedRolloutNeverReplacesANewerStableVersion() {
        long revision = startReleased().version().revision();
        apply(publish("", "newer"));

        apply(new ConfigCommand.MigrateRollout(DB, revision, Progress.NONE));

        assertThat(outcome()).isEqualTo(Outcome.Kind.SUPERSEDED);
    }

    @Test
    void ownershipMakesNoRevisionAndOutlivesRolloutsDeletionAndExpiry() {
        Ownership ownership = new Ownership("repository", "ab12");
        ConfigCommand own = new ConfigCommand.Own(DB, ownership, new Condition(1L, null));
        state.takeChangedConfigs();
        apply(own);
        assertThat(state.takeChangedConfigs()).isEmpty();
        assertThat(format(own)).isEqualTo(3);

        apply(start(DB));
        assertThatThrownBy(() -> apply(own)).hasMessageContaining("is running");
        apply(remove("", ""));
        nowMs += 2 * LIMITS.ageMs();
        apply(start(CHILD));

        assertThat(entry(DB).ownership()).isEqualTo(ownership);
        assertThat(entry(DB).history()).singleElement().matches(ConfigVersion::isRemoval);
    }

    private ContentStore opened(ContentStore store) {
        stores.add(store);
        return store;
    }

    private DurableState load(String file) throws IOException {
        DurableState loaded = new DurableState(opened(new ContentStore(folder.resolve(file + "-contents"))));
        loaded.load(folder.resolve(file));
        return loaded;
    }

    private void assertThatItIsEqual(DurableState other) {
        assertThat(other.configs().all())
                .containsExactlyElementsOf(state.configs().all());
        assertThat(other.configs().rollingOut()).isEqualTo(state.configs().rollingOut());
        assertThat(other.configs().memory().used())
                .isEqualTo(state.configs().memory().used());
        assertThat(other.digest()).isEqualTo(state.digest());
    }

    private void apply(ConfigCommand command) {
        state.configs().reserve(command, LIMITS).end();
        state.apply(ConfigMapper.command(ConfigMapper.stored(command, LIMITS)), LIMITS);
    }

    private void applyInTheReleasedForm(ConfigCommand command) {
        assertThat(format(command)).isEqualTo(1);
        apply(command);
        assertThat(state.records()).toIterable().allMatch(each -> FormatVersions.KNOWN.of(each) <= 2);
    }

    private static int format(ConfigCommand command) {
        return FormatVersions.KNOWN.of(CommandMapper.stored(command, LIMITS));
    }

    private GrayVersion startReleased() {
        applyInTheReleasedForm(new ConfigCommand.Publish(
                DB,
                STEPS.gray(),
                new GrayRule(
                        GrayRule.Kind.PERCENT,
                        Integer.toString(STEPS.all().get(0).percent()),
                        -1),
                "canary".getBytes(UTF_8),
                state.configs().stableAttributes(DB).asPatch(),
                ConfigCommand.Condition.NONE,
                change("")));
        return requireNonNull(entry(DB).unconvertedRollout());
    }

    private ConfigCommand.StartRollout start(ConfigKey key) {
        return new ConfigCommand.StartRollout(
                key,
                "canary".getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                STEPS,
                Rollout.Criteria.DEFAULT,
                places(place(key, CHOSEN, Presence.PRESENT)),
                Condition.NONE,
                change("a larger pool"));
    }

    private void update(Progress progress) {
        apply(new ConfigCommand.UpdateRollout(DB, rollout(DB), progress, null));
    }

    private ConfigCommand end(ConfigKey key, Outcome.Kind kind) {
        return new ConfigCommand.UpdateRollout(
                key,
                rollout(key),
                rollout(key).progress(),
                new Outcome(
                        kind,
                        RolloutText.AT_STEP.of(5, RolloutText.CANARY_REJECTED.of(2, "too small")),
                        change("ended")));
    }

    private ConfigCommand publish(String gray, String content) {
        return new ConfigCommand.Publish(
                DB,
                gray,
                gray.isEmpty() ? null : new GrayRule(GrayRule.Kind.PERCENT, "100", -1),
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE.with(ConfigAttribute.TYPE, "yaml"),
                Condition.NONE,
                change(""));
    }

    private ConfigCommand remove(String gray, String message) {
        return new ConfigCommand.Remove(DB, gray, Condition.NONE, change(message));
    }

    private ConfigChange change(String message) {
        return new ConfigChange("ops", "127.0.0.2", message, nowMs);
    }

    private static ConfigClient client(String user, String process) {
        return new ConfigClient(user, "billing", ClientHosts.of("127.0.0.5"), process, Map.of());
    }

    private static Place place(ConfigKey key, ConfigClient client, Presence presence) {
        return new Place(
                client.identity(key.namespace()),
                1,
                "billing",
                "",
                List.of("invoices"),
                List.of("s1"),
                500,
                presence,
                Set.of());
    }

    private static Progress places(Place... places) {
        return Progress.NONE.withPlaces(List.of(places));
    }

    private ConfigEntry entry(ConfigKey key) {
        return requireNonNull(state.configs().find(key));
    }

    private Rollout rollout(ConfigKey key) {
        return requireNonNull(entry(key).lastRollout());
    }

    private Outcome.Kind outcome() {
        return requireNonNull(rollout(DB).outcome()).kind();
    }

    private String read(ConfigKey key, ConfigClient client) throws IOException {
        ResolvedConfig resolved = state.configs().resolve(key, client);
        ConfigVersion version = resolved.version();
        return resolved.source()
                + (version == null
                        ? ""
                        : " " + new String(state.configs().contents().read(version.digest()), UTF_8));
    }
}
