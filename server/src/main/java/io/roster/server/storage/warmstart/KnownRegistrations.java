// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredPort;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Corrects the saved state of a server by what the other servers of its cluster know. Registrations that these do not have any
 * more are left out; those that the file lacks are added. Used by one thread.
 */
final class KnownRegistrations {

    private final Consumer<Record> target;

    /** The ids of the clients by their index in the file. */
    private final Map<Integer, String> idsInFile = new HashMap<>();

    /** The registrations that were not found in the file yet. */
    private final Map<ServiceName, Map<Key, Known>> missing = new LinkedHashMap<>();

    /** The clients as the other members know them, by ID. */
    private final Map<String, StoredClient> knownClients = new HashMap<>();

    private record Key(String clientId, StoredKey instance) {}

    private record Known(StoredClient client, StoredClaim claim, boolean isFailing) {

        void addTo(StoredService.Builder service, int clientIndex) {
            service.addClaims(claim.toBuilder().setClient(clientIndex));
            if (isFailing) {
                service.addFailing(claim.getKey());
            }
        }
    }

    /**
     * @param known clients and services, in the format of the file
     * @param target receives the corrected records
     */
    KnownRegistrations(List<Record> known, Consumer<Record> target) {
        this.target = target;
        Map<Integer, StoredClient> clients = new HashMap<>();
        for (Record record : known) {
            if (record.hasClient()) {
                clients.put(record.getClient().getIndex(), record.getClient());
                knownClients.put(record.getClient().getClientId(), record.getClient());
            } else {
                StoredService service = record.getService();
                Set<StoredKey> failing = Set.copyOf(service.getFailingList());
                Map<Key, Known> claims =
                        missing.computeIfAbsent(StoredMapper.name(service), unused -> new LinkedHashMap<>());
                for (StoredClaim claim : service.getClaimsList()) {
                    StoredClient client = clients.get(claim.getClient());
                    if (client != null) {
                        claims.put(
                                new Key(client.getClientId(), claim.getKey()),
                                new Known(client, claim, failing.contains(claim.getKey())));
                    }
                }
            }
        }
    }

    /** Corrects a record of the file. */
    void accept(Record stored) {
        if (stored.hasClient()) {
            StoredClient client = stored.getClient();
            idsInFile.put(client.getIndex(), client.getClientId());
            // The file may have been written before the client's first probe.
            List<StoredPort> ports =
                    knownClients.getOrDefault(client.getClientId(), client).getPortsList();
            target.accept(Record.newBuilder()
                    .setClient(client.toBuilder().addAllPorts(ports))
                    .build());
            return;
        }
        target.accept(
                stored.getService().getClaimsCount() > 0
                        ? Record.newBuilder()
                                .setService(corrected(stored.getService()))
                                .build()
                        : stored);
    }

    private StoredService corrected(StoredService service) {
        Map<Key, Known> known = missing.getOrDefault(StoredMapper.name(service), new HashMap<>());
        StoredService.Builder corrected = service.toBuilder().clearClaims().clearFailing();
        for (StoredClaim claim : service.getClaimsList()) {
            Known present = known.remove(new Key(idsInFile.getOrDefault(claim.getClient(), ""), claim.getKey()));
            if (present != null) {
                present.addTo(corrected, claim.getClient());
            }
        }
        return corrected.build();
    }

    /** The file was read: passes on the registrations that it lacks. */
    void finish() {
        Map<String, Integer> indexes = new HashMap<>();
        idsInFile.forEach((index, id) -> indexes.put(id, index));
        int next = idsInFile.keySet().stream().mapToInt(Integer::intValue).max().orElse(-1) + 1;
        List<Record> services = new ArrayList<>();
        for (Map.Entry<ServiceName, Map<Key, Known>> service : missing.entrySet()) {
            StoredService.Builder added = StoredMapper.service(service.getKey());
            for (Known known : service.getValue().values()) {
                StoredClient client = known.client();
                Integer index = indexes.get(client.getClientId());
                if (index == null) {
                    index = next++;
                    indexes.put(client.getClientId(), index);
                    target.accept(Record.newBuilder()
                            .setClient(client.toBuilder().setIndex(index))
                            .build());
                }
                known.addTo(added, index);
            }
            if (added.getClaimsCount() > 0) {
                services.add(Record.newBuilder().setService(added).build());
            }
        }
        services.forEach(target);
    }
}
