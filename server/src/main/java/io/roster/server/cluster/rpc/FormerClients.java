// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Status;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.FormerClaimsRequest;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.client.ClientIdentity;
import io.roster.server.cluster.replication.ClaimMapper;
import io.roster.server.cluster.replication.MemberCopy;
import io.roster.server.core.command.RemoteClaim;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.StoredMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the members know of the earlier run of a server that starts: the registrations of its clients that have not moved to
 * another server yet. The server's own file may be older than that: since then, its clients may have moved and ended. Thread: any.
 */
public final class FormerClients {

    private static final Logger log = LoggerFactory.getLogger(FormerClients.class);

    /** How long all members may take. After that, the answer of one is enough: another one may be frozen. */
    private static final long ALL_MS = 3_000;

    /** Longer than a busy server needs to answer; a server that has ended refuses the connection at once. */
    private static final long TIMEOUT_MS = 15_000;

    private final String self;
    private final String nodeName;
    private final Collection<GrpcTransport> others;

    /**
     * @param self the address of this server
     * @param nodeName its {@code node-name}, or empty
     * @param others the connections to the other members
     */
    public FormerClients(String self, String nodeName, Collection<GrpcTransport> others) {
        this.self = self;
        this.nodeName = nodeName;
        this.others = others;
    }

    /**
     * Asks all members that can be reached; waits for their answers.
     *
     * @param savedAgeMs how long ago this server was last known to run
     * @return what the member with the latest knowledge says, in the format of the saved state; empty if no member has known the
     *     whole earlier run, or if the saved state is newer
     * @throws IOException if the members do not accept the key of this server
     */
    public Optional<List<Record>> find(long savedAgeMs) throws IOException {
        FormerClaimsRequest request = FormerClaimsRequest.newBuilder()
                .setMember(self)
                .setNodeName(nodeName)
                .build();
        List<CompletableFuture<List<FormerClaims>>> answers = others.stream()
                .map(member -> member.call(ClusterGrpc.getGetFormerClaimsMethod(), request, TIMEOUT_MS))
                .toList();
        long startNs = System.nanoTime();
        Optional<List<Record>> found = latest(answers, startNs + TimeUnit.MILLISECONDS.toNanos(ALL_MS))
                .or(() -> latest(answers, startNs + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)))
                .filter(parts -> !MemberCopy.isSavedNewer(savedAgeMs, parts.get(0)))
                .flatMap(FormerClients::records);
        for (CompletableFuture<List<FormerClaims>> answer : answers) {
            Status status = answer.handle(
                            (parts, failure) -> failure == null ? Status.OK : Status.fromThrowable(failure))
                    .getNow(Status.OK);
            if (status.getCode() == Status.Code.PERMISSION_DENIED) {
                throw new IOException("data-dir: " + status.getDescription()
                        + ". Copy that file from a member into the data directory of this server, or name it"
                        + " with --token-key");
            }
        }
        return found;
    }

    private static Optional<List<FormerClaims>> latest(
            List<CompletableFuture<List<FormerClaims>>> answers, long untilNs) {
        return answers.stream()
                .map(answer -> joined(answer, untilNs))
                .filter(parts -> !parts.isEmpty() && parts.get(0).getKnown())
                .min(Comparator.comparingLong(parts -> parts.get(0).getAgeMs()));
    }

    private static List<FormerClaims> joined(CompletableFuture<List<FormerClaims>> answer, long untilNs) {
        try {
            return Threads.await(answer, TimeUnit.NANOSECONDS.toMillis(untilNs - System.nanoTime()), "asking a member");
        } catch (IOException notReached) {
            return List.of();
        }
    }

    private static Optional<List<Record>> records(List<FormerClaims> parts) {
        try {
            return Optional.of(stored(parts));
        } catch (IllegalArgumentException malformed) {
            log.warn(
                    "ignoring a member's response about the clients that this server had before its restart: {}",
                    malformed.getMessage());
            return Optional.empty();
        }
    }

    private static List<Record> stored(List<FormerClaims> parts) {
        Map<String, StoredClient> clients = new LinkedHashMap<>();
        List<Record> services = new ArrayList<>();
        parts.stream().flatMap(part -> part.getServicesList().stream()).forEach(part -> {
            StoredService.Builder service = StoredMapper.service(StoredMapper.name(part.getService()));
            for (RemoteClaim claim : ClaimMapper.claims(part).values().stream()
                    .flatMap(List::stream)
                    .toList()) {
                StoredClient client =
                        clients.computeIfAbsent(claim.client().id(), id -> stored(claim.client(), clients.size()));
                service.addClaims(StoredMapper.ephemeralClaim(claim.instance(), client.getIndex(), claim.stamp()));
                if (claim.isFailing()) {
                    service.addFailing(StoredMapper.key(claim.instance().key()));
                }
            }
            services.add(Record.newBuilder().setService(service).build());
        });
        List<Record> records = new ArrayList<>();
        clients.values()
                .forEach(client ->
                        records.add(Record.newBuilder().setClient(client).build()));
        records.addAll(services);
        return records;
    }

    private static StoredClient stored(ClientIdentity client, int index) {
        StoredClient.Builder stored = StoredClient.newBuilder()
                .setIndex(index)
                .setKind(client.isLeased() ? StoredClient.Kind.KIND_IP_PORT : StoredClient.Kind.KIND_CONNECTION)
                .setClientId(client.id())
                .addAllPorts(StoredMapper.ports(client.ports()))
                .setSdk(client.library())
                .setProtocol("cluster");
        Optional.ofNullable(client.chosenGraceMs()).ifPresent(stored::setChosenGraceMs);
        if (client.session() != null) {
            stored.setSessionSha256(client.session().hex());
        }
        return stored.build();
    }
}
