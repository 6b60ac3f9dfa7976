// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.ReplicatedClaim;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import io.roster.server.storage.format.ReplacedInstances;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the journal and the snapshot of {@link SavedCopies}. It receives the entries, the newest first, and then the
 * records of the snapshot. Used by one thread.
 */
final class SavedCopiesReader {
    private final long fileAgeMs;
    private final ReplacedInstances replaced = new ReplacedInstances();
    private final Map<String, List<FormerClaims>> copies = new HashMap<>();

    /** The copy of the member whose head was read last. */
    private List<FormerClaims> parts = new ArrayList<>();

    SavedCopiesReader(long fileAgeMs) {
        this.fileAgeMs = fileAgeMs;
    }

    void onEntry(JournalEntry entry) {
        entry.getRecordsList().forEach(this::onRecord);
        replaced.add(entry);
    }

    /** Throws IllegalArgumentException if the record is malformed. */
    void onRecord(Record record) {
        FormerClaims part = parse(record);
        if (part.getKnown()) {
            FormerClaims head =
                    part.toBuilder().setAgeMs(part.getAgeMs() + fileAgeMs).build();
            parts = copies.computeIfAbsent(part.getMember(), member -> new ArrayList<>(List.of(head)));
        }
        for (ServiceClaims service : part.getServicesList()) {
            List<ReplicatedClaim> current = replaced.current(
                    StoredMapper.name(service.getService()), service.getClaimsList(), ClaimMapper::key);
            if (!current.isEmpty()) {
                parts.add(FormerClaims.newBuilder()
                        .addServices(service.toBuilder().clearClaims().addAllClaims(current))
                        .build());
            }
        }
    }

    /** The copies by their members, each with its head first. */
    Map<String, List<FormerClaims>> copies() {
        return copies;
    }

    private static FormerClaims parse(Record record) {
        try {
            return FormerClaims.parseFrom(record.getContent());
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }
}
