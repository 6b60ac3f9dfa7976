// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.Lists;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.server.client.Absence;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.storage.format.StoredMapper;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The registrations that this server has of another member, to save them or to pass them on. Thread: any.
 *
 * @param head names the member and the age of the copy
 * @param runs the runs of the member whose clients may live
 * @param held its ended runs of which self-preservation holds registrations back
 * @param isIncluded selects among the clients of these runs
 */
public record MemberCopy(
        FormerClaims head, List<RemoteClients> runs, List<RemoteClients> held, Predicate<RemoteClient> isIncluded) {

    /** Clients have found another server by then, or have ended. */
    private static final long MAX_SAVED_AGE_MS = 120_000;

    /** A server that stops ends its connections a moment before its last write. */
    private static final long SAME_AGE_MS = 3_000;

    private static final int CLAIMS_PER_MESSAGE = 500;

    MemberCopy(FormerClaims head, List<RemoteClients> runs, List<RemoteClients> held) {
        this(head, runs, held, client -> true);
    }

    /**
     * A member that starts must not restore clients that have ended. Nor does it get those whose ports have closed: this
     * server may evict them before the member connects, and they would then be listed again.
     */
    MemberCopy forRestart() {
        return new MemberCopy(head, runs, List.of(), client -> {
            Absence absence = client.absence();
            return absence == null || absence.ports() != Ports.REFUSE;
        });
    }

    /** The head, then the registrations, as messages that are made one by one. Takes too long for an event loop. */
    Iterator<FormerClaims> messages() {
        return messages(all().flatMap(run -> run.all().stream())
                .filter(this::includes)
                .flatMap(client -> client.registrations().stream())
                .map(Registration.class::cast));
    }

    /** The head, then those of some registrations that belong to this copy. */
    Iterator<FormerClaims> messages(List<Registration> claims) {
        return messages(
                claims.stream().filter(claim -> claim.client() instanceof RemoteClient client && includes(client)));
    }

    private Iterator<FormerClaims> messages(Stream<Registration> claims) {
        Stream<FormerClaims> registrations =
                claims.collect(Collectors.groupingBy(Registration::service)).entrySet().stream()
                        .flatMap(service -> parts(service.getValue()).stream()
                                .map(part -> FormerClaims.newBuilder()
                                        .addServices(message(service.getKey(), part))
                                        .build()));
        return Stream.concat(Stream.of(head), registrations).iterator();
    }

    private boolean includes(RemoteClient client) {
        return (held.contains(client.home()) || (!client.isClosed() && runs.contains(client.home())))
                && isIncluded.test(client);
    }

    private static List<List<Registration>> parts(List<Registration> claims) {
        long largest = claims.stream()
                .mapToLong(each -> MemoryLimits.of(each.instance()))
                .max()
                .orElse(1);
        return Lists.partition(claims, (int) Math.min(CLAIMS_PER_MESSAGE, 1 + ChangesMessage.MAX_BYTES / largest));
    }

    private Stream<RemoteClients> all() {
        return Stream.concat(runs.stream(), held.stream()).distinct();
    }

    private static ServiceClaims message(ServiceName service, List<Registration> claims) {
        ServiceClaims.Builder message = ServiceClaims.newBuilder().setService(StoredMapper.name(service));
        ClaimsBuilder builder = new ClaimsBuilder(message);
        claims.forEach(builder::add);
        return message.build();
    }

    /** Whether what this server has saved is better than what a member knows, because the member was cut off earlier. */
    public static boolean isSavedNewer(long savedAgeMs, FormerClaims known) {
        return savedAgeMs < MAX_SAVED_AGE_MS && savedAgeMs + SAME_AGE_MS < known.getAgeMs();
    }
}
