// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.ListProblemsResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.server.Site;

/** Requests that the tests about ended rollouts share. */
final class RolloutRequests {

    private RolloutRequests() {}

    static void rollOut(Site site, String content) {
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", content))
                        .setSteps("100%:1h")
                        .build());
    }

    static ListProblemsResponse problems(Site site, String namespace) {
        return OverviewGrpc.newBlockingStub(site.operator().getChannel())
                .listProblems(
                        ListProblemsRequest.newBuilder().setNamespace(namespace).build());
    }
}
