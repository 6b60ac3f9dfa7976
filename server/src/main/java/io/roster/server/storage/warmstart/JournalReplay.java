// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.ReplacedInstances;
import io.roster.server.storage.format.StoredMapper;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Merges a journal and its snapshot into the records of the latest state. It receives the entries, the newest first, and
 * then the records of the snapshot. A client is passed on before its first claim, so those that have ended are left out.
 * Used by one thread.
 */
final class JournalReplay {
    /** An index that no client has, so that the target rejects the claim. */
    private static final int UNKNOWN = -1;

    private final Consumer<Record> target;
    private final ReplacedInstances replaced = new ReplacedInstances();
    private final Map<String, SavedClient> byId = new HashMap<>();

    /** The clients of the entry or snapshot that is being read. */
    private Map<Integer, SavedClient> byIndex = new HashMap<>();

    private int passedOn;

    /** The newest record of a client. It stays encoded until it is passed on, to save memory. */
    private static final class SavedClient {
        private ByteString encoded;
        private int index = UNKNOWN;

        SavedClient(StoredClient client) {
            this.encoded = client.toByteString();
        }
    }

    JournalReplay(Consumer<Record> target) {
        this.target = target;
    }

    void onEntry(JournalEntry entry) {
        entry.getRecordsList().forEach(this::onRecord);
        replaced.add(entry);
        byIndex = new HashMap<>();
    }

    void onRecord(Record stored) {
        if (stored.hasClient()) {
            StoredClient client = stored.getClient();
            byIndex.put(client.getIndex(), byId.computeIfAbsent(client.getClientId(), id -> new SavedClient(client)));
        } else if (stored.hasService()) {
            onService(stored.getService());
        } else {
            target.accept(stored);
        }
    }

    private void onService(StoredService stored) {
        ServiceName name = StoredMapper.name(stored);
        StoredService.Builder current = stored.toBuilder()
                .clearClaims()
                .clearTraffic()
                .addAllTraffic(replaced.current(name, stored.getTrafficList(), each -> StoredMapper.key(each.getKey())))
                .clearFailing()
                .addAllFailing(replaced.current(name, stored.getFailingList(), StoredMapper::key));
        for (StoredClaim claim :
                replaced.current(name, stored.getClaimsList(), each -> StoredMapper.key(each.getKey()))) {
            SavedClient client = byIndex.get(claim.getClient());
            current.addClaims(claim.toBuilder().setClient(client == null ? UNKNOWN : passOn(client)));
        }
        target.accept(Record.newBuilder().setService(current).build());
    }

    private int passOn(SavedClient client) {
        if (client.index == UNKNOWN) {
            client.index = passedOn++;
            try {
                target.accept(Record.newBuilder()
                        .setClient(StoredClient.newBuilder()
                                .mergeFrom(client.encoded)
                                .setIndex(client.index))
                        .build());
            } catch (InvalidProtocolBufferException impossible) {
                throw new IllegalStateException(impossible);
            }
            client.encoded = ByteString.EMPTY;
        }
        return client.index;
    }
}
