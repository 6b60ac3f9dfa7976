// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.cluster.replication.ManualNetwork.Fault;
import io.roster.server.cluster.replication.TestCluster.Disk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs a {@link Schedule} on a whole cluster in one thread, and checks the {@link Promises} ten times for each of its seconds. */
final class ModelCluster {

    static final List<String> SERVICES = List.of("s0", "s1");

    private static final long TICK_MS = 100;

    /** Longer than the longest chain of grace periods and timeouts. */
    private static final long HEALING_MS = 90_000;

    private final TestCluster cluster;
    private final Promises promises;
    private final ShortRuns shortRuns;
    private final Map<Integer, ModelProgram> programs = new TreeMap<>();
    private final Map<Integer, Disk> disks = new HashMap<>();
    private int addresses;
    private long nowMs;

    private ModelCluster(Schedule schedule) {
        cluster = new TestCluster(schedule.members(), new Random(schedule.seed()));
        promises = new Promises(cluster);
        shortRuns = new ShortRuns(this, promises);
    }

    /** Fails if the schedule breaks a promise. */
    static void run(Schedule schedule) {
        ModelCluster model = new ModelCluster(schedule);
        schedule.steps().forEach(model::take);
        model.heal();
    }

    TestCluster cluster() {
        return cluster;
    }

    long nowMs() {
        return nowMs;
    }

    /** Whether a member accepts clients. */
    boolean serves(int member) {
        return cluster.works(member) && cluster.membership(member).copied().isDone();
    }

    private void take(Schedule.Step step) {
        int first = step.numbers().get(0);
        int last = step.numbers().get(step.numbers().size() - 1);
        switch (step.action()) {
            case REGISTER -> program(first).register(SERVICES.get(last));
            case DEREGISTER -> program(first).deregister(SERVICES.get(last));
            case SHORT_RUN -> shortRuns.run(first, last);
            case SHORT_RUN_AFTER_CRASH ->
                shortRuns.runAfterCrash(first, step.numbers().get(1), last);
            case MOVE -> program(first).moveTo(last);
            case END, CRASH -> {
                program(first).end(step.action() == Schedule.Action.END);
                programs.remove(first);
            }
            case CUT -> cluster.cut(first, last, true);
            case CUT_ONE_WAY -> cluster.disturb(first, last, Fault.CUT);
            case SILENCE -> {
                cluster.disturb(first, last, Fault.SILENT);
                cluster.disturb(last, first, Fault.SILENT);
            }
            case ISOLATE -> members().forEach(other -> cluster.cut(first, other, true));
            case REJECT -> reject(first, last);
            case REJECT_ALL -> members().forEach(other -> reject(first, other));
            case HEAL -> members().forEach(other -> cluster.cut(first, other, false));
            case PAUSE -> ifRunning(first, () -> cluster.pause(first, true));
            case RESUME -> ifRunning(first, () -> cluster.pause(first, false));
            case SAVE -> save(first);
            case KILL -> cluster.kill(first);
            case STOP -> {
                save(first);
                cluster.kill(first);
            }
            case START -> start(first, disks.getOrDefault(first, Disk.EMPTY));
            case START_EMPTY -> start(first, Disk.EMPTY);
            case POWER_FAILURE -> {
                members().forEach(this::save);
                members().forEach(cluster::kill);
                shortRuns.forgetFailedMembers();
                promises.note(this, programs.values());
                start(first, disks.getOrDefault(first, Disk.EMPTY));
            }
            case CLOCK ->
                ifRunning(first, () -> cluster.node(first).loops().setWallClock(-TimeUnit.HOURS.toMillis(last)));
            case WAIT -> IntStream.rangeClosed(1, first).forEach(each -> tick());
        }
        shortRuns.forgetFailedMembers();
        promises.note(this, programs.values());
    }

    private ModelProgram program(int number) {
        ModelProgram.Kind[] kinds = ModelProgram.Kind.values();
        return programs.computeIfAbsent(
                number,
                unused ->
                        new ModelProgram(this, kinds[number % kinds.length], "127.0.0." + number + ':' + ++addresses));
    }

    private IntStream members() {
        return IntStream.range(0, cluster.size());
    }

    private void reject(int one, int other) {
        cluster.disturb(one, other, Fault.REJECTED);
        cluster.disturb(other, one, Fault.REJECTED);
    }

    private void ifRunning(int member, Runnable step) {
        if (cluster.isRunning(member)) {
            step.run();
        }
    }

    private void save(int member) {
        if (serves(member)) {
            disks.put(member, cluster.save(member));
        }
    }

    private void start(int member, Disk disk) {
        if (!cluster.isRunning(member)) {
            cluster.start(member, disk);
        }
    }

    private void tick() {
        programs.forEach((number, program) -> {
            // Half of the programs know only the address of their present member.
            if (number >= ModelProgram.Kind.values().length) {
                program.followRedirect();
            }
        });
        programs.values().forEach(ModelProgram::act);
        cluster.pass(TICK_MS);
        nowMs += TICK_MS;
        promises.check(this, programs.values());
        shortRuns.check();
    }

    private void heal() {
        members().forEach(member -> {
            start(member, disks.getOrDefault(member, Disk.EMPTY));
            cluster.pause(member, false);
            members().forEach(other -> cluster.cut(member, other, false));
        });
        promises.note(this, programs.values());
        long startMs = nowMs;
        while (nowMs - startMs < Promises.SOON_MS
                || (nowMs - startMs < HEALING_MS && !promises.areListsTrue(programs.values()))) {
            tick();
        }
        promises.checkAtTheEnd(programs.values());
    }
}
