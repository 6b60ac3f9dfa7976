// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.Removal;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Deregisters addresses at a member of a {@link TestCluster}, as the protocols without a stream do. */
final class LeaseRequests {

    private LeaseRequests() {}

    static CompletableFuture<Deregistrations.Result> deregister(
            TestCluster cluster, int member, String name, String address) {
        return deregister(
                cluster, member, name, AddressClients.claim(InstanceText.service(name), InstanceText.key(address)));
    }

    static CompletableFuture<Deregistrations.Result> deregister(
            TestCluster cluster, int member, String name, ClaimKey claim) {
        TestNode node = cluster.node(member);
        ServiceName service = InstanceText.service(name);
        var spellings = new RegisteredSpellings(node.registry(), node.clients());
        Supplier<CompletableFuture<Removal>> attempt = () -> Removal.of(
                service, ack -> node.registry().apply(new DeregisterInstances(service, List.of(claim)), ack));
        return new Deregistrations(node.registry(), node.node().propagation(), members(cluster.membership(member)))
                .complete(
                        new Caller(Principal.UNRESTRICTED, "127.0.0.1:1"),
                        attempt.get(),
                        () -> Removal.ofReplica(spellings.hasReplica(service, claim, InstanceMatch.KEY), attempt));
    }

    private static Members members(Membership membership) {
        return new Members() {
            @Override
            public List<MemberView> all() {
                return membership.view().members();
            }

            @Override
            public CompletableFuture<Boolean> catchUpWithConnected() {
                return membership.links().catchUpWithConnected();
            }
        };
    }
}
