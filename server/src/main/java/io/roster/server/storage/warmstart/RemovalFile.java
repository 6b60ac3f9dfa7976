// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.model.Digest;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the file {@code registry.removed}, which an old data directory may have. It lists the registrations of the
 * snapshot that were removed or replaced since. Each entry has 16 bytes: a hash of service, instance and client, and
 * the stamp. Unused entries are zero. Immutable.
 */
final class RemovalFile {
    private static final Logger log = LoggerFactory.getLogger(RemovalFile.class);

    static final String NAME = "registry.removed";

    private static final int BYTES = 512 << 10;

    private final Map<Long, Long> stamps = new HashMap<>();

    RemovalFile(Path path) {
        if (path.toFile().length() != BYTES) {
            return;
        }
        try {
            LongBuffer entries = ByteBuffer.wrap(Files.readAllBytes(path)).asLongBuffer();
            while (entries.hasRemaining()) {
                stamps.merge(entries.get(), entries.get(), Math::max);
            }
            stamps.remove(0L);
        } catch (IOException failure) {
            log.warn("warm start: the instances that were removed last may return: {}", PrivateFiles.problem(failure));
        }
    }

    boolean isEmpty() {
        return stamps.isEmpty();
    }

    /** Passes on the records of the snapshot without the registrations in this file. */
    Consumer<Record> without(Consumer<Record> target) {
        Map<Integer, String> clients = new HashMap<>();
        return stamps.isEmpty()
                ? target
                : stored -> {
                    if (stored.hasClient()) {
                        clients.put(
                                stored.getClient().getIndex(),
                                stored.getClient().getClientId());
                    }
                    target.accept(stored.hasService() ? without(stored.getService(), clients) : stored);
                };
    }

    private Record without(StoredService service, Map<Integer, String> clients) {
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

    /** Never 0, and the same in each run: the JDK specifies the hash codes of texts. */
    private static long hash(int port, String... names) {
        long hash = port;
        for (String name : names) {
            hash = Digest.mix(hash) + name.hashCode();
        }
        return Digest.mix(hash) | 1;
    }
}
