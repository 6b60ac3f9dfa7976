// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.ListSamplesRequest;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Overview service. Thread: any. */
public final class OverviewCalls implements Feature {

    /** For all calls of this service. Every reader may call, so few run at a time. */
    public static final Purpose PURPOSE = new Purpose("overview", "overview calls", 2, 200);

    private final UnaryMethods methods;
    private final AccessControl access;
    private final Registry registry;
    private final ClientManager clients;
    private final Members members;
    private final Problems problems;
    private final Timeline timeline;
    private final Lane lane;
    private final Samples samples = new Samples();
    private volatile EventLoop.@Nullable Timer sampling;

    public OverviewCalls(
            UnaryMethods methods,
            AccessControl access,
            Registry registry,
            ClientManager clients,
            Members members,
            Problems problems,
            Timeline timeline,
            Lane lane) {
        this.methods = methods;
        this.access = access;
        this.registry = registry;
        this.clients = clients;
        this.members = members;
        this.problems = problems;
        this.timeline = timeline;
        this.lane = lane;
    }

    @Override
    public List<ProtectedService> definitions() {
        methods.later(OverviewGrpc.getListProblemsMethod(), problems::list);
        methods.later(OverviewGrpc.getGetTimelineMethod(), timeline::get);
        var sampled = Question.of(
                members.others(), OverviewGrpc.getListSamplesMethod(), request -> lane.submit(samples::own));
        methods.later(OverviewGrpc.getListSamplesMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "Overview.ListSamples");
            return sampled.askAll(ListSamplesRequest.getDefaultInstance())
                    .thenApplyAsync(answers -> Samples.merge(answers, loop().wallClockMs()), lane);
        });
        return List.of(new ProtectedService(methods.service().build(), Permission.READ_ANY));
    }

    @Override
    public void start() {
        // Twice a step, so that a late timer skips none.
        sampling = loop().every(Samples.STEP_MS / 2, this::sample);
    }

    @Override
    public void stop() {
        EventLoop.Timer timer = sampling;
        if (timer != null) {
            timer.cancel();
        }
    }

    private EventLoop loop() {
        return registry.shards().get(0).loop();
    }

    private void sample() {
        RegistryStats stats = registry.stats();
        int usable = (int) members.all().stream()
                .filter(each -> each.state() == MemberView.State.SELF || each.isUsable())
                .count();
        long wallClockMs = loop().wallClockMs();
        samples.followClock(wallClockMs, loop().nowMs());
        samples.add(new Samples.Reading(
                wallClockMs,
                stats.healthy(),
                stats.listed() - stats.healthy(),
                stats.published(),
                clients.count(),
                usable));
    }
}
