// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The file {@code registry.removed}: the registrations of the saved state that were removed or replaced since. A loop
 * adds to a copy in memory. After a {@link #flush}, an entry survives the end of the process, though not that of the
 * machine. It is a ring of entries of 16 bytes: a hash of service, instance and client, and the stamp. Thread: any.
 */
final class RemovalFile {

    /** If more are removed between two saved states, the first ones are overwritten. */
    private static final int ENTRIES = 32_768;

    private static final int BYTES = ENTRIES * 2 * Long.BYTES;

    private final Path path;
    private final byte[] bytes;
    private final LongBuffer ring;

    /** Orders the writes. It is taken before this object's monitor, which is never held during one. */
    private final Object writing = new Object();

    /** The entries from the first of these numbers until the second are in use. Guarded by this. */
    private long cleared;

    private long added;

    /** The places that differ from the file. */
    private int dirtyFrom = 2 * ENTRIES;

    private int dirtyUntil;

    RemovalFile(Path directory) throws IOException {
        path = directory.resolve("registry.removed");
        if (!Files.exists(path) || Files.size(path) != BYTES) {
            // Written, not only made long: a full disk must fail here, and not later.
            PrivateFiles.write(path, new byte[BYTES]);
        }
        bytes = Files.readAllBytes(path);
        ring = ByteBuffer.wrap(bytes).asLongBuffer();
        // The entries of the earlier run move to the front. They count until the state is saved again.
        for (int entry = 0; entry < ENTRIES; entry++) {
            if (ring.get(2 * entry) != 0) {
                add(ring.get(2 * entry), ring.get(2 * entry + 1));
                if (added <= entry) {
                    put(2 * entry, 0, 0);
                }
            }
        }
    }

    /** Writes the changes to the file, without a sync. Waits for the disk. */
    void flush() throws IOException {
        synchronized (writing) {
            int from;
            byte[] changed;
            synchronized (this) {
                if (dirtyUntil == 0) {
                    return;
                }
                from = dirtyFrom * Long.BYTES;
                changed = Arrays.copyOfRange(bytes, from, dirtyUntil * Long.BYTES);
                dirtyFrom = 2 * ENTRIES;
                dirtyUntil = 0;
            }
            try (FileChannel file = PrivateFiles.open(path)) {
                if (file.size() < BYTES) {
                    file.write(ByteBuffer.allocate(1), BYTES - 1);
                }
                file.write(ByteBuffer.wrap(changed), from);
            }
        }
    }

    void add(Registration claim) {
        ServiceName service = claim.service();
        InstanceKey key = claim.instance().key();
        add(
                hash(
                        key.port(),
                        service.namespace(),
                        service.group(),
                        service.name(),
                        key.ip(),
                        key.cluster(),
                        claim.client().id()),
                claim.stamp());
    }

    private synchronized void add(long hash, long stamp) {
        put(place(added++), hash, stamp);
    }

    private synchronized void put(int at, long hash, long stamp) {
        ring.put(at, hash).put(at + 1, stamp);
        dirtyFrom = Math.min(dirtyFrom, at);
        dirtyUntil = Math.max(dirtyUntil, at + 2);
    }

    /** The number of entries until now. */
    synchronized long count() {
        return added;
    }

    /** A state was saved that was collected after so many entries: they are not needed any more. */
    synchronized void clear(long count) {
        for (cleared = Math.max(cleared, added - ENTRIES); cleared < count; cleared++) {
            put(place(cleared), 0, 0);
        }
    }

    /** Passes on the records of the saved state without the registrations in this file. Called before any is added. */
    synchronized Consumer<Record> without(Consumer<Record> target) {
        Map<Long, Long> stamps = new HashMap<>();
        for (int entry = 0; entry < added; entry++) {
            stamps.merge(ring.get(2 * entry), ring.get(2 * entry + 1), Math::max);
        }
        Map<Integer, String> clients = new HashMap<>();
        return stamps.isEmpty()
                ? target
                : stored -> {
                    if (stored.hasClient()) {
                        clients.put(
                                stored.getClient().getIndex(),
                                stored.getClient().getClientId());
                    }
                    target.accept(stored.hasService() ? without(stamps, stored.getService(), clients) : stored);
                };
    }

    private static Record without(Map<Long, Long> stamps, StoredService service, Map<Integer, String> clients) {
        StoredService.Builder left = service.toBuilder().clearClaims();
        for (StoredClaim claim : service.getClaimsList()) {
            StoredKey key = claim.getKey();
            String client = clients.getOrDefault(claim.getClient(), "");
            Long removed = stamps.get(hash(
                    key.getPort(),
                    service.getNamespace(),
                    service.getGroup(),
                    service.getName(),
                    key.getIp(),
                    key.getCluster(),
                    client));
            if (removed == null || claim.getStamp() > removed) {
                left.addClaims(claim);
            }
        }
        return Record.newBuilder().setService(left).build();
    }

    private static int place(long number) {
        return 2 * (int) (number % ENTRIES);
    }

    /** Never 0, and the same in each run: the JDK specifies the hash codes of texts. */
    private static long hash(int port, String... names) {
        long hash = port;
        for (String name : names) {
            hash = Digest.mix(hash) + name.hashCode();
        }
        return Digest.mix(hash) | 1;
    }
}
