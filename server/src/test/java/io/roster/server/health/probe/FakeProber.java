// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.fixture.TestNode;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober.Closing;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Answers for instances as the test decides. An instance without an answer takes the whole timeout. */
public final class FakeProber implements Prober {

    private final TestNode node;
    private final Map<String, Outcome> outcomes = new HashMap<>();
    private final List<String> probes = new ArrayList<>();
    private final Set<Closing> closings = EnumSet.noneOf(Closing.class);
    private Outcome others = Outcome.PASSED;

    public FakeProber(TestNode node) {
        this.node = node;
    }

    /** Starts the health checks of the node; they connect through this object. */
    public void start(CommandExecutor executor, CheckPeers peers) {
        node.node().activeChecks().start(this, executor, peers, new Random(1));
        node.settle();
    }

    /** What an address answers from now on. */
    public void answers(String address, Outcome outcome) {
        outcomes.put(address, outcome);
    }

    /** What all addresses answer from now on. */
    public void allAnswer(Outcome outcome) {
        outcomes.clear();
        others = outcome;
    }

    /** How the connections have ended. */
    Set<Closing> closings() {
        return closings;
    }

    /** The addresses of all connections since the last call. */
    List<String> probes() {
        List<String> all = List.copyOf(probes);
        probes.clear();
        return all;
    }

    @Override
    public void probe(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        String address = host + ':' + port;
        probes.add(address);
        closings.add(closing);
        Outcome outcome = outcomes.getOrDefault(address, others);
        ProbeResult result = new ProbeResult(outcome, outcome.name(), 0);
        if (outcome == Outcome.NO_ANSWER) {
            node.loops().get(0).after(check.timeoutMs(), () -> done.accept(result));
        } else {
            node.loops().get(0).execute(() -> done.accept(result));
        }
    }
}
