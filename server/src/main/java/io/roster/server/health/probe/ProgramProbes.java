// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Finding;
import io.roster.server.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the programs of lost clients still run, by one connection to each address. If many clients are lost at
 * once, a few are asked first; only if most of them have ended is it worth asking the others. Confined to one loop.
 */
final class ProgramProbes {

    private static final Logger log = LoggerFactory.getLogger(ProgramProbes.class);

    private static final int FIRST_ROUND = 20;
    private static final int LARGEST_ROUND = 1_000;

    private final EventLoop loop;
    private final CheckContext context;

    /** The callers that wait for each address. */
    private final Map<Question, List<Consumer<Finding>>> callers = new HashMap<>();

    private final Queue<Question> waiting = new ArrayDeque<>();

    /** The numbers of the present round: how many it may ask, how many were asked, have a result, have ended and run. */
    private int size = FIRST_ROUND;

    private int asked;
    private int answered;
    private int ended;
    private int alive;

    /** An address to connect to, and how. */
    private record Question(Address address, HealthCheck check) {}

    ProgramProbes(EventLoop loop, CheckContext context) {
        this.loop = loop;
        this.context = context;
    }

    /**
     * Connects to an address. Callers that ask at the same time get the same answer. Any thread.
     *
     * @param done gets the answer on this object's loop
     */
    void ask(Address address, HealthCheck check, Consumer<Finding> done) {
        Question question = new Question(address, check);
        loop.run(() -> {
            List<Consumer<Finding>> all = callers.computeIfAbsent(question, first -> new ArrayList<>(1));
            all.add(done);
            if (all.size() == 1) {
                waiting.add(question);
                fill();
            }
        });
    }

    private void fill() {
        while (asked < size && !waiting.isEmpty()) {
            Question question = waiting.remove();
            asked++;
            connect(question);
        }
    }

    private void connect(Question question) {
        Address address = question.address();
        context.probeOnce(address.host(), address.port(), question.check(), result -> {
            if (result.outcome() == ProbeResult.Outcome.REFUSED) {
                // A firewall may refuse this server only.
                InstanceKey instance = new InstanceKey(address.host(), address.port(), InstanceKey.DEFAULT_CLUSTER);
                context.peers()
                        .confirm(
                                instance,
                                HealthCheck.TCP,
                                second -> onResult(question, second.isAnswered() ? Finding.ALIVE : Finding.ENDED));
            } else {
                onResult(question, result.isAnswered() ? Finding.ALIVE : Finding.UNKNOWN);
            }
        });
    }

    private void onResult(Question question, Finding finding) {
        loop.execute(() -> {
            answered++;
            ended += finding == Finding.ENDED ? 1 : 0;
            alive += finding == Finding.ALIVE ? 1 : 0;
            if (answered == asked) {
                endRound();
            }
            answer(question, finding);
            fill();
        });
    }

    private void endRound() {
        if (waiting.isEmpty()) {
            size = FIRST_ROUND;
        } else if (2 * ended >= answered) {
            size = Math.min(2 * size, LARGEST_ROUND);
        } else {
            size = FIRST_ROUND;
            log.info(
                    "only {} of {} lost clients have crashed, so the server does not probe the remaining {}",
                    ended,
                    answered,
                    waiting.size());
            // Most of these are as the ones that were asked.
            Finding others = 2 * alive >= answered ? Finding.ALIVE : Finding.UNKNOWN;
            List<Question> dropped = new ArrayList<>(waiting);
            waiting.clear();
            dropped.forEach(question -> answer(question, others));
        }
        asked = 0;
        answered = 0;
        ended = 0;
        alive = 0;
    }

    private void answer(Question question, Finding finding) {
        List<Consumer<Finding>> waitingCallers = callers.remove(question);
        if (waitingCallers != null) {
            waitingCallers.forEach(caller -> caller.accept(finding));
        }
    }
}
