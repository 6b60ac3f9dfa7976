// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.mirror;

import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MovePlanOrBuilder;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MoveStatus.State;
import io.roster.proto.v1.MovedNamespace;
import io.roster.server.core.model.Copies;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts the status of a move together from the parts of all servers. Thread: any that may wait. */
final class StatusReader {
    private static final Logger log = LoggerFactory.getLogger(StatusReader.class);

    /** How long the number of the source's clients is used again. */
    private static final long COUNTED_MS = 2_000;

    private final OwnSide own;
    private final Supplier<MoveWorker> worker;

    /** A time and the number of the source's clients then. */
    private volatile Map.@Nullable Entry<Long, Integer> counted;

    StatusReader(OwnSide own, Supplier<MoveWorker> worker) {
        this.own = own;
        this.worker = worker;
    }

    /** There is another source now. */
    void forget() {
        counted = null;
    }

    MoveStatus read() {
        return read(COUNTED_MS);
    }

    /** @param countedMs how old the number of the source's clients may be */
    MoveStatus read(long countedMs) {
        List<MoveAnswer> answers =
                worker.get().shared().ask(MoveQuestion.newBuilder().setWantsStatus(true));
        MovePlan plan = worker.get().shared().plan();
        MoveStatus.Builder status = MoveStatus.newBuilder();
        if (plan.getState() == State.STATE_RUNNING) {
            boolean isReached = answers.stream().anyMatch(MoveAnswer::getReachesSource);
            List<MoveStatus> parts = answers.stream()
                    .filter(each -> isReached ? each.getReachesSource() : each.getIsWorking())
                    .map(MoveAnswer::getStatus)
                    .toList();
            status = parts.isEmpty() ? status.setProblem("the mirror is starting") : MoveReport.sum(parts);
            status.setClientsHere(answers.stream()
                            .mapToInt(each -> each.getStatus().getClientsHere())
                            .sum())
                    .setClientsThere(countClients(
                            countedMs,
                            status.getNamespacesList().stream()
                                    .mapToInt(MovedNamespace::getInstancesThere)
                                    .sum()))
                    .setExpectedMs(Math.max(
                            0, plan.getExpectedUntilMs() - own.members().wallClockMs()));
            if (plan.hasSending()) {
                status.setSending(
                        plan.getSending().getRunning() && !isSending(plan)
                                ? plan.getSending().toBuilder()
                                        .setRunning(false)
                                        .setProblem("its server has ended")
                                        .build()
                                : plan.getSending());
            }
        } else if (plan.getState() == State.STATE_CHECKED) {
            status.setCheck(plan.getCheck());
        }
        return status.setState(plan.getState())
                .setSource(plan.getSource().getSource())
                .build();
    }

    boolean isSending(MovePlanOrBuilder plan) {
        return plan.getSending().getRunning() && own.members().wallClockMs() - plan.getVersion() < SharedPlan.SILENT_MS;
    }

    /** @param instances counts in their place if the source does not list them */
    private int countClients(long countedMs, int instances) {
        Map.Entry<Long, Integer> last = counted;
        if (last != null && own.members().wallClockMs() - last.getKey() < countedMs) {
            return last.getValue();
        }
        try {
            Source source = worker.get().source();
            List<ClientSource.Remote> all =
                    source == null ? null : source.clients().all();
            if (all != null) {
                int count = withoutCopies(own, all).size();
                counted = Map.entry(own.members().wallClockMs(), count);
                return count;
            }
        } catch (IOException | RegistryException failure) {
            log.debug("the clients of the source cannot be counted", failure);
        }
        return last == null ? instances : Math.max(last.getValue(), Math.min(instances, 1));
    }

    /** The source takes the address of each copy for a client that sends heartbeats. */
    static List<ClientSource.Remote> withoutCopies(OwnSide own, List<ClientSource.Remote> all) {
        Set<String> copied = Streams.stream(own.registry().names(null, null, null))
                .flatMap(service -> own.registry().snapshot(service).all().instances().stream())
                .filter(each -> !Copies.isCopy(each))
                .map(each -> Text.address(each.key().ip(), each.key().port()))
                .collect(Collectors.toSet());
        return all.stream()
                .filter(client -> client.address() == null || !copied.contains(client.address()))
                .toList();
    }
}
