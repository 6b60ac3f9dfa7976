// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.cluster.v1.AccountCopies;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.SavedMove;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;

/**
 * The file {@code move.plan}, which is one {@link SavedMove}. The checksum field comes first: a truncated file must not
 * look like an old one, which has none. Used by one thread at a time.
 */
public record PlanFile(Path path) {

    private static final int FORMAT_VERSION = 5;

    /** The tag and the value of the checksum. */
    private static final int HEADER_BYTES = 5;

    /** Whether an earlier run has left a plan, or a journal that needs one. */
    public boolean isExpected() {
        return Files.exists(path) || Files.exists(path.resolveSibling("move.changes"));
    }

    /** @throws IOException with the path and a remedy */
    SavedMove read() throws IOException {
        byte[] bytes;
        SavedMove saved;
        try {
            bytes = Files.readAllBytes(path);
            saved = SavedMove.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw unusable("is damaged");
        } catch (IOException unreadable) {
            throw unusable("cannot be read: " + PrivateFiles.problem(unreadable));
        }
        if (!isIntact(saved, bytes)) {
            throw unusable("is damaged");
        }
        if (saved.getFormatVersion() > FORMAT_VERSION) {
            throw new IOException(path + " has format version " + saved.getFormatVersion() + " (expected: at most "
                    + FORMAT_VERSION + "). Start the newer version of Roster that wrote it");
        }
        SavedMove.Builder read =
                saved.toBuilder().clearChecksum().clearFormatVersion().setPlan(unwrap(saved.getPlan()));
        separateAccounts(read);
        return read.build();
    }

    private static boolean isIntact(SavedMove saved, byte[] bytes) {
        return saved.hasChecksum()
                ? saved.getChecksum() == checksum(bytes, HEADER_BYTES)
                : saved.getFormatVersion() == 0
                        && saved.getUnknownFields().asMap().isEmpty()
                        && !saved.getPlan().getId().isEmpty();
    }

    /** The version of the outer plan counts, because it may have been raised since. */
    private static MovePlan unwrap(MovePlan plan) {
        return plan.hasWrapped()
                ? plan.getWrapped().toBuilder().setVersion(plan.getVersion()).build()
                : plan;
    }

    /** Old files have the digests of copied users and roles among the agreed values. */
    private static void separateAccounts(SavedMove.Builder saved) {
        Map<String, Long> accounts = Map.copyOf(
                Maps.filterKeys(saved.getAgreedMap(), key -> key.startsWith("user ") || key.startsWith("role ")));
        if (!accounts.isEmpty()) {
            accounts.keySet().forEach(saved::removeAgreed);
            saved.setCopiedAccounts(AccountCopies.newBuilder()
                    .setPlanId(saved.getPlan().getId())
                    .setVersion(1)
                    .putAllDigests(accounts));
        }
    }

    private IOException unusable(String problem) {
        return new IOException(path + " " + problem + ". Unless another member has the plan, begin again with "
                + "roster migrate check --read-only and roster migrate start --read-only");
    }

    void write(SavedMove saved) throws IOException {
        byte[] body = saved.toBuilder().setFormatVersion(FORMAT_VERSION).build().toByteArray();
        byte[] header =
                SavedMove.newBuilder().setChecksum(checksum(body, 0)).build().toByteArray();
        PrivateFiles.createDirectories(
                Objects.requireNonNull(path.toAbsolutePath().getParent()));
        AtomicFiles.replace(
                path, draft -> PrivateFiles.write(draft, Bytes.concat(header, body), StandardOpenOption.SYNC));
        PrivateFiles.forceDirectoryOf(path);
    }

    private static int checksum(byte[] bytes, int from) {
        return Hashing.crc32c().hashBytes(bytes, from, bytes.length - from).asInt();
    }
}
