// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Short runs of applications in a {@link ModelCluster}. Each has an address of its own, and deregisters its lease as soon
 * as the registration is acknowledged, at any member. {@link #check} holds the cluster to the promise that such a
 * deregistration takes effect.
 */
final class ShortRuns {

    /** Not one of {@link ModelCluster#SERVICES}, whose lists must be exact. */
    private static final String SERVICE = "short";

    /** Outlasts the checks, so that only the deregistration can end the older registration. */
    private static final long GRACE_MS = 30_000;

    /** Two ticks of the model: one for the request to begin, and one for its response to be seen. */
    private static final long SLACK_MS = 200;

    private final ModelCluster model;
    private final Promises promises;
    private final List<Run> runs = new ArrayList<>();
    private int addresses;

    private record Run(String address, int member, long startMs, CompletableFuture<Deregistrations.Result> response) {}

    ShortRuns(ModelCluster model, Promises promises) {
        this.model = model;
        this.promises = promises;
    }

    /** Registers at one member, and deregisters at another one. */
    void run(int registering, int deregistering) {
        run(nextAddress(), registering, deregistering);
    }

    /** The same after an earlier run has crashed, whose stream was with a third member. */
    void runAfterCrash(int former, int registering, int deregistering) {
        if (!model.serves(former)) {
            return;
        }
        String address = nextAddress();
        StreamClient crashed = model.cluster().node(former).provider(address + "-crashed", GRACE_MS);
        crashed.registers(SERVICE, address);
        model.cluster().settle();
        crashed.losesStream();
        model.cluster().settle();
        run(address, registering, deregistering);
    }

    private String nextAddress() {
        return "127.0.1.1:" + ++addresses;
    }

    private void run(String address, int registering, int deregistering) {
        if (!model.serves(registering) || !model.serves(deregistering)) {
            return;
        }
        TestCluster cluster = model.cluster();
        RecordedAck registration = cluster.node(registering).beater(address).registers(SERVICE, address);
        cluster.node(registering).settle();
        if (registration.isOk()) {
            var response = LeaseRequests.deregister(cluster, deregistering, SERVICE, address);
            cluster.node(deregistering).settle();
            runs.add(new Run(address, deregistering, model.nowMs(), response));
        }
    }

    /** A member that fails may never respond, so its requests are forgotten. */
    void forgetFailedMembers() {
        runs.removeIf(run -> !model.cluster().works(run.member()));
    }

    void check() {
        forgetFailedMembers();
        runs.removeIf(run -> model.nowMs() - run.startMs() > GRACE_MS);
        runs.forEach(this::check);
    }

    private void check(Run run) {
        if (model.nowMs() - run.startMs() < TestCluster.DEREGISTRATION_WAIT_MS + SLACK_MS) {
            return;
        }
        if (!run.response().isDone() || run.response().isCompletedExceptionally()) {
            throw broken("no fault of another member fails a deregistration, or prolongs its wait", run);
        }
        if (promises.isCalmSince(run.startMs()) && isListed(run.address())) {
            throw broken("a deregistration holds, whichever member gets it", run);
        }
    }

    private boolean isListed(String address) {
        return IntStream.range(0, model.cluster().size())
                .filter(model::serves)
                .anyMatch(member -> model.cluster().node(member).list(SERVICE).contains(address));
    }

    private AssertionError broken(String promise, Run run) {
        return new AssertionError(
                promise + ": " + run.address() + " at member " + run.member() + " after " + model.nowMs() + " ms");
    }
}
