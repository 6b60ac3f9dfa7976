// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What happens to a {@link ModelCluster}, step by step. A step that is not possible at its time does nothing, so any part of a schedule
 * is one, too.
 *
 * @param seed decides the order of messages, and where programs connect
 */
record Schedule(int members, long seed, List<Step> steps) {

    private static final int PROGRAMS = 6;
    private static final int STEPS = 40;

    /** In the texts, M stands for a member, P for a program, S for a service and T for a time. */
    enum Action {
        REGISTER(4, "program P registers in service S"),
        DEREGISTER(3, "program P deregisters from service S"),
        SHORT_RUN(3, "an address registers at member M and deregisters at member M"),
        SHORT_RUN_AFTER_CRASH(2, "an address crashes at member M, registers at member M and deregisters at member M"),
        MOVE(5, "program P moves to member M"),
        END(1, "program P ends"),
        CRASH(1, "program P crashes"),
        CUT(2, "members M and M are cut"),
        CUT_ONE_WAY(1, "member M cannot call member M"),
        SILENCE(2, "members M and M lose their packets"),
        ISOLATE(1, "member M is cut off"),
        REJECT(1, "members M and M reject their packets"),
        REJECT_ALL(1, "member M and all others reject their packets"),
        HEAL(2, "the links of member M work"),
        PAUSE(1, "member M pauses"),
        RESUME(2, "member M goes on"),
        SAVE(1, "member M saves its state"),
        KILL(1, "member M is killed"),
        STOP(1, "member M saves its state and is killed"),
        START(4, "member M starts"),
        START_EMPTY(1, "member M starts without data"),
        POWER_FAILURE(1, "all members save their state and are killed, member M starts"),
        CLOCK(1, "the clock of member M goes back T hours"),
        WAIT(10, "T tenths of a second pass");

        private final int weight;
        private final String text;

        Action(int weight, String text) {
            this.weight = weight;
            this.text = text;
        }
    }

    /** An action with the numbers of its text. */
    record Step(Action action, List<Integer> numbers) {

        static Step parse(String line) {
            Action action = Stream.of(Action.values())
                    .filter(each -> line.matches(each.text.replaceAll("[A-Z]", "[0-9]+")))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no step: " + line));
            return new Step(action, numbersIn(line).map(Integer::valueOf).toList());
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, action.text.replaceAll("[A-Z]", "%d"), numbers.toArray());
        }
    }

    static Schedule random(Random random) {
        int members = random.nextInt(8) == 0 ? random.nextInt(2, 6) : 3;
        // Each schedule has only some kinds of faults: otherwise the worst ones would hide the others.
        List<Action> actions = Stream.of(Action.values())
                .filter(action -> action.weight > 2 || random.nextBoolean())
                .flatMap(action -> Stream.generate(() -> action).limit(action.weight))
                .toList();
        // Few programs do many things each.
        List<Integer> programs =
                random.ints(random.nextInt(1, 4), 0, PROGRAMS).boxed().toList();
        List<Step> steps = Stream.generate(() -> actions.get(random.nextInt(actions.size())))
                .limit(STEPS)
                .map(action -> new Step(
                        action,
                        action.text
                                .chars()
                                .filter(Character::isUpperCase)
                                .mapToObj(letter -> draw(letter, members, programs, random))
                                .toList()))
                .toList();
        return new Schedule(members, random.nextInt(1_000_000), steps);
    }

    private static int draw(int letter, int members, List<Integer> programs, Random random) {
        return switch (letter) {
            case 'M' -> random.nextInt(members);
            case 'P' -> programs.get(random.nextInt(programs.size()));
            case 'S' -> random.nextInt(ModelCluster.SERVICES.size());
            default -> random.nextInt(random.nextInt(6) == 0 ? 300 : 20);
        };
    }

    /** Reads what {@link #toString} writes. Lines that begin with # are comments. */
    static Schedule parse(String text) {
        List<String> lines = text.lines().filter(line -> !line.startsWith("#")).toList();
        List<Integer> head = numbersIn(lines.get(0)).map(Integer::valueOf).toList();
        return new Schedule(
                head.get(0),
                head.get(1),
                lines.stream().skip(1).map(Step::parse).toList());
    }

    private static Stream<String> numbersIn(String line) {
        return Stream.of(line.split("[^0-9]+", -1)).filter(word -> !word.isEmpty());
    }

    /** Leaves out steps for as long as the schedule still fails. */
    Schedule shrink(Predicate<Schedule> fails) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            List<Step> fewer = new ArrayList<>(steps);
            fewer.remove(i);
            Schedule shorter = new Schedule(members, seed, fewer);
            if (fails.test(shorter)) {
                return shorter.shrink(fails);
            }
        }
        return this;
    }

    @Override
    public String toString() {
        return steps.stream()
                .map(Step::toString)
                .collect(Collectors.joining("\n", members + " members, seed " + seed + '\n', ""));
    }
}
