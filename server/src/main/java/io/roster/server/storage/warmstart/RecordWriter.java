// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts the state of the registry to records: the clients with registrations, then the services. Creates them
 * lazily.
 */
final class RecordWriter {

    /** Maximum number of claims in one record, so that records of large services stay small. */
    static final int CLAIMS_PER_RECORD = 1_000;

    private final Map<Client, Integer> indices = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();

    private RecordWriter(List<ServiceRecord> services) {
        for (ServiceRecord service : services) {
            for (Registration claim : service.claims()) {
                if (indices.putIfAbsent(claim.client(), clients.size()) == null) {
                    clients.add(claim.client());
                }
            }
        }
    }

    static Iterator<Record> records(List<ServiceRecord> services) {
        RecordWriter writer = new RecordWriter(services);
        return Iterators.concat(
                Iterators.transform(writer.clients.iterator(), writer::client),
                Iterators.concat(Iterators.transform(services.iterator(), writer::service)));
    }

    private Iterator<Record> service(ServiceRecord service) {
        Iterator<Record> claims = parts(service);
        return service.traffic().isEmpty() && service.failing().isEmpty()
                ? claims
                : Iterators.concat(
                        claims,
                        traffic(service).iterator(),
                        failingPersistent(service).iterator());
    }

    private Record client(Client client) {
        ClientInfo info = client.info();
        StoredClient.Builder stored = StoredClient.newBuilder()
                .setIndex(indices.getOrDefault(client, 0))
                .setKind(StoredClient.Kind.KIND_IP_PORT)
                .setClientId(client.id())
                .setProtocol(info.protocol())
                .setAddress(info.address())
                .setApp(info.app())
                .setSdk(info.sdk())
                .putAllLabels(info.labels())
                .addAllPorts(StoredMapper.ports(client.reachability().accepted()))
                .setConnectedAtMs(info.connectedAtMs());
        Optional.ofNullable(client.chosenGraceMs()).ifPresent(stored::setChosenGraceMs);
        if (client instanceof ConnectionBasedClient stream) {
            stored.setKind(StoredClient.Kind.KIND_CONNECTION).setGracePeriodMs(stream.gracePeriodMs());
            if (stream.session() != null) {
                stored.setSessionSha256(stream.session().hex());
            }
        }
        return Record.newBuilder().setClient(stored).build();
    }

    private Iterator<Record> parts(ServiceRecord service) {
        return Iterators.transform(
                Lists.partition(service.claims(), CLAIMS_PER_RECORD).iterator(), claims -> {
                    StoredService.Builder stored = StoredMapper.service(service.name());
                    for (Registration claim : claims) {
                        stored.addClaims(StoredMapper.ephemeralClaim(
                                claim.instance(), indices.getOrDefault(claim.client(), 0), claim.stamp()));
                        if (service.failing().contains(claim)) {
                            stored.addFailing(StoredMapper.key(claim.instance().key()));
                        }
                    }
                    return Record.newBuilder().setService(stored).build();
                });
    }

    private static Stream<Record> traffic(ServiceRecord service) {
        return Lists.partition(List.copyOf(service.traffic().entrySet()), CLAIMS_PER_RECORD).stream()
                .map(part -> {
                    StoredService.Builder stored = StoredMapper.service(service.name());
                    part.forEach(each -> stored.addTrafficBuilder()
                            .setKey(StoredMapper.key(each.getKey()))
                            .setInTrafficSinceMs(each.getValue().inTrafficSinceMs())
                            .addAllFormerIps(each.getValue().formerIps()));
                    return Record.newBuilder().setService(stored).build();
                });
    }

    private static Stream<Record> failingPersistent(ServiceRecord service) {
        return service.failing().stream()
                .filter(claim -> !claim.isOwn())
                .map(claim -> Record.newBuilder()
                        .setService(StoredMapper.service(service.name())
                                .addFailing(StoredMapper.key(claim.instance().key())))
                        .build());
    }
}
