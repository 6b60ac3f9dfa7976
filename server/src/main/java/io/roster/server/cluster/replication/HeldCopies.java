// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.client.RemoteClients;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists what self-preservation holds back on other members, if this server has started too late to have it itself. It follows their
 * decision. Confined to the loop of the links.
 */
final class HeldCopies {

    static final long ASK_MS = 5_000;

    private final LinkContext context;
    private final List<Link> links;

    /** By the epoch of the ended run. */
    private final Map<Long, Mirror> copies = new HashMap<>();

    /**
     * @param links the present links, as they change
     */
    HeldCopies(LinkContext context, List<Link> links) {
        this.context = context;
        this.links = links;
    }

    void ask() {
        Map<Long, Link> holders = new HashMap<>();
        links.forEach(link -> link.beacon().getHeldRunsList().forEach(epoch -> holders.put(epoch, link)));
        holders.keySet()
                .removeIf(epoch -> epoch == context.registry().epoch()
                        || links.stream().anyMatch(link -> link.runs().hasHad(epoch)));
        for (Mirror copy : List.copyOf(copies.values())) {
            if (holders.containsKey(copy.epoch())) {
                continue;
            }
            if (copy.clients().all().isEmpty()) {
                copies.remove(copy.epoch());
                copy.clients().loss(RemoteClients.Loss.FINAL);
            } else {
                // Not as lost clients: this server would hold them back once more.
                copy.replace(List.of(), context.loop());
            }
        }
        holders.forEach((epoch, holder) -> {
            var unused = holder.transport()
                    .askForClaims(Question.newBuilder().setHeldRun(epoch).build(), ASK_MS)
                    .thenAcceptAsync(
                            parts -> copies.computeIfAbsent(epoch, this::create).replace(parts, context.loop()),
                            context.loop()::execute);
        });
    }

    /** What this server holds back of a run, for another member. */
    MemberCopy heldHere(long epoch) {
        List<RemoteClients> held = links.stream()
                .flatMap(link -> link.runs().lost().heldRuns().stream())
                .filter(run -> run.epoch() == epoch)
                .map(Mirror::clients)
                .toList();
        return new MemberCopy(FormerClaims.getDefaultInstance(), List.of(), held);
    }

    private Mirror create(long epoch) {
        RemoteClients clients = new RemoteClients("an ended member", heartbeat -> {});
        context.clients().elsewhere().add(clients);
        return new Mirror(context.registry(), clients, () -> clients, epoch);
    }
}
