// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.fixture.migration.NacosOverrideRules;
import io.roster.server.migration.source.OverrideEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded sequences of edits on both sides, moves, restarts and expiries, compared with what the operators meant. */
class OverrideMergeTest {
    private static final String LANE = "la;n=e%";
    private static final Instance REGISTERED =
            Instance.of("127.0.0.9", 80).withWeight(2).withMetadata(Map.of("version", "1", LANE, "main"));
    private static final OverrideMark MARK = new OverrideMark("roster-1");

    private enum Step {
        DRAIN,
        UNDRAIN,
        DISABLE_HERE,
        ENABLE_HERE,
        WEIGHT_HERE,
        LANE_HERE,
        DISABLE_THERE,
        ENABLE_THERE,
        WEIGHT_THERE,
        LANE_THERE,
        MOVE,
        RESTART
    }

    @Test
    void anEditThereShowsWhileTheClientsFormerRegistrationIsStillHere() {
        Sides sides = sides(true, Step.WEIGHT_HERE, Step.LANE_HERE);
        sides.isInGracePeriod = true;
        sides.take(Step.MOVE, 0);

        sides.take(Step.WEIGHT_THERE, 40);
        sides.take(Step.LANE_THERE, 41);

        assertThat(sides.both()).containsOnly(sides.meant);
    }

    @Test
    void bothSidesShowWhatWasSetLast() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Sides sides = new Sides();
            List<Step> steps = new ArrayList<>();
            for (int number = 3; number < 20; number++) {
                Step step = Step.values()[random.nextInt(Step.values().length)];
                steps.add(step);
                sides.take(step, number);
                assertThat(sides.both())
                        .as("seed %d: %s", seed, steps)
                        .containsOnly(sides.meant.withEnabled(sides.meant.isEnabled() && !sides.isDrained));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiryEndsNothingThatWasSetHere(boolean isMoved) {
        Sides sides = sides(isMoved, Step.DISABLE_HERE, Step.WEIGHT_HERE, Step.LANE_HERE);

        sides.nacos.loseOverride();
        sides.settle();
        sides.take(Step.MOVE, 0);

        assertThat(sides.both()).containsOnly(sides.meant);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndrainKeepsWhatAScriptDisabledInTheMeantime(boolean isMoved) {
        Sides sides = sides(isMoved, Step.DRAIN);

        sides.nacos.put(false, 2, Map.of());
        sides.settle();
        sides.take(Step.UNDRAIN, 0);

        assertThat(sides.both()).noneMatch(Instance::isEnabled);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScriptInTheSourceReplacesEarlierValues(boolean isMoved) {
        Sides sides = sides(isMoved, Step.WEIGHT_HERE, Step.LANE_HERE);

        sides.nacos.put(true, 4, Map.of(LANE, "white"));
        sides.settle();

        assertThat(sides.both())
                .containsOnly(new InstanceOverride(true, 4.0, Map.of(LANE, "white")).applyTo(REGISTERED));
    }

    @Test
    void removingACopyFreesTheMetadataThatTheConsoleHasSaved() {
        Sides sides = sides(true, Step.WEIGHT_THERE);
        Instance next = REGISTERED.withMetadata(Map.of("version", "2"));

        sides.stored = AttributedOverride.NONE;
        sides.settle();
        sides.nacos.connect(next);

        assertThat(sides.nacos.list()).startsWith(next);
    }

    @Test
    void aDrainDoesNotFreezeTheMetadataOfTheNextDeployment() {
        Sides sides = sides(false, Step.DRAIN);
        Instance next = REGISTERED.withMetadata(Map.of("version", "2"));

        sides.nacos.connect(next);
        sides.take(Step.UNDRAIN, 0);

        assertThat(sides.nacos.list()).startsWith(next);
    }

    @Test
    void aCopyDoesNotFlowBackAfterARestart() {
        Sides sides = sides(true, Step.DISABLE_THERE, Step.LANE_THERE);

        sides.nacos.put(true, 2, Map.of());
        sides.take(Step.RESTART, 0);

        assertThat(sides.both()).containsOnly(REGISTERED);
        assertThat(sides.stored).isEqualTo(AttributedOverride.NONE);
    }

    @Test
    void copiesAreRestoredInASourceThatHasLostItsData() {
        Sides sides = sides(true, Step.DISABLE_THERE, Step.WEIGHT_THERE, Step.LANE_THERE);

        sides.nacos.loseOverride();
        sides.merge.onGap();
        sides.merge.onLoss();
        sides.settle();
        assertThat(sides.both()).containsOnly(sides.meant);

        sides.take(Step.ENABLE_THERE, 0);
        assertThat(sides.both()).allMatch(Instance::isEnabled);
    }

    @Test
    void aDisabledRegistrationEndsWithItsProcess() {
        Sides sides = new Sides();
        sides.nacos.connect(REGISTERED.withEnabled(false));
        sides.settle();

        sides.take(Step.MOVE, 0);

        assertThat(sides.both()).containsOnly(REGISTERED);
    }

    private static Sides sides(boolean isMoved, Step... steps) {
        Sides sides = new Sides();
        sides.take(isMoved ? Step.MOVE : Step.RESTART, 0);
        Stream.of(steps).forEach(step -> sides.take(step, 5));
        return sides;
    }

    private static final class Sides {
        final NacosOverrideRules nacos = new NacosOverrideRules(REGISTERED.key());
        OverrideMerge merge = new OverrideMerge(MARK);
        AttributedOverride stored = AttributedOverride.NONE;
        Instance meant = REGISTERED;
        Instance replica = REGISTERED;
        boolean isHere;
        boolean isDrained;
        boolean isInGracePeriod;

        Sides() {
            nacos.connect(REGISTERED);
            settle();
        }

        void take(Step step, double number) {
            switch (step) {
                case DRAIN, UNDRAIN -> isDrained = step == Step.DRAIN;
                case DISABLE_HERE, ENABLE_HERE -> setHere(new InstanceOverride(step == Step.ENABLE_HERE, null, null));
                case WEIGHT_HERE -> setHere(new InstanceOverride(null, number, null));
                case LANE_HERE -> setHere(new InstanceOverride(null, null, Map.of(LANE, "here " + number)));
                case DISABLE_THERE, ENABLE_THERE -> {
                    // The console offers only the other state. What both sides have disabled is enabled only here.
                    boolean isDisabledTwice =
                            stored.origins().isDisabledInSource() && OverrideFields.isDisabled(stored.withoutCopies());
                    if (!isDrained && !isDisabledTwice && meant.isEnabled() == (step == Step.DISABLE_THERE)) {
                        setThere(new InstanceOverride(step == Step.ENABLE_THERE, null, null));
                    }
                }
                case WEIGHT_THERE -> setThere(new InstanceOverride(null, number, null));
                case LANE_THERE -> setThere(new InstanceOverride(null, null, Map.of(LANE, "there " + number)));
                case MOVE -> move();
                case RESTART -> merge = new OverrideMerge(MARK);
            }
            settle();
        }

        /** A disabled instance has no weight or metadata that a consumer could see. */
        List<Instance> both() {
            Instance here =
                    drained(stored.values().applyTo(isHere || isInGracePeriod ? REGISTERED : MARK.remove(shown())));
            return Stream.of(here, shown())
                    .map(each -> each.isEnabled() ? MigrationMarks.plain(each) : meant.withEnabled(false))
                    .toList();
        }

        void settle() {
            List<OverrideEdit> edits = List.of();
            for (int round = 0; round < 3; round++) {
                InstanceSides sides = new InstanceSides(
                        isHere || isInGracePeriod ? InstanceSides.fields(REGISTERED) : Map.of(),
                        isDrained ? Map.of(OverrideFields.ENABLED, "false") : Map.of(),
                        InstanceSides.fields(shown()),
                        isHere ? InstanceSides.fields(replica) : Map.of(),
                        false);
                merge.confirm(sides.shown());
                OverrideMerge.Result merged = merge.merge(stored, sides);
                stored = merged.override();
                merge.onStored(merged, sides);
                edits = new OverrideEdits(sides, merged).plan(MARK);
                merge.onSending(edits, sides.shown());
                edits.forEach(nacos::edit);
                registerReplica();
            }
            assertThat(edits).as("edits that never end").isEmpty();
        }

        private void setHere(InstanceOverride patch) {
            meant = patch.applyTo(meant);
            stored = new AttributedOverride(
                    stored.values().patchedWith(patch), stored.origins().without(patch::replaces));
        }

        private void setThere(InstanceOverride patch) {
            meant = patch.applyTo(meant);
            nacos.save(patch::applyTo);
        }

        private void move() {
            isHere = !isHere;
            if (isHere) {
                stored = OverrideMerge.onArrival(
                        stored, InstanceSides.fields(MARK.remove(shown())), InstanceSides.fields(REGISTERED));
                nacos.disconnect();
                merge.onGap();
            } else {
                nacos.connect(REGISTERED);
            }
            assertThat(both())
                    .as("before the next comparison")
                    .allMatch(each -> !each.isEnabled() || (meant.isEnabled() && !isDrained));
        }

        private void registerReplica() {
            replica = drained(OverrideFields.override(stored.withoutCopies()).applyTo(REGISTERED));
            nacos.registerReplica(replica);
        }

        private Instance drained(Instance instance) {
            return instance.withEnabled(instance.isEnabled() && !isDrained);
        }

        private Instance shown() {
            return nacos.list().get(0);
        }
    }
}
