// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.collect.Maps;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * What commands may do with the accounts of the users files in a cluster. No command edits a file, because that would
 * change only one member. A token can be revoked in the Raft log, and any other change is rejected. Thread: any; does
 * not block.
 */
final class ClusterFileAccounts {

    private final MemberFiles files;
    private final AccountStore store;

    ClusterFileAccounts(MemberFiles files, AccountStore store) {
        this.files = files;
        this.store = store;
    }

    /** Fails with FAILED_PRECONDITION if a file has the name, because its member would ignore a durable account. */
    CompletableFuture<Void> checkAbsent(String name) {
        return inForce(name).thenAccept(entries -> {
            if (!entries.isEmpty()) {
                throw RegistryException.precondition(
                        ErrorText.IN_USERS_FILES.of(name, String.join(", ", entries.keySet()), paths(entries)));
            }
        });
    }

    /** Revokes the tokens that the files have under a name. Completes with false if they have none. */
    CompletableFuture<Boolean> revokeToken(String name) {
        return inForce(name).thenCompose(entries -> {
            Map<String, FileEntry> tokens = Maps.filterValues(entries, FileEntry::isToken);
            if (tokens.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            List<String> digests = tokens.values().stream()
                    .map(FileEntry::tokenSha256)
                    .distinct()
                    .toList();
            return store.execute(new AccountCommand.RevokeToken(name, digests)).handle((done, failure) -> {
                Futures.rethrow(failure == null ? null : withRemedy(Futures.cause(failure), name, tokens));
                return true;
            });
        });
    }

    /** The entries with a name, without revoked tokens. */
    private CompletableFuture<Map<String, FileEntry>> inForce(String name) {
        if (!Principal.isName(name)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return files.find(name).thenApply(entries -> {
            RevokedTokens revoked = store.accounts().revokedTokens();
            return Maps.filterValues(entries, entry -> !revoked.has(entry.tokenSha256()));
        });
    }

    /** A leaked token cannot wait for an upgrade or for room in the log, and editing the files always works. */
    private static Throwable withRemedy(Throwable failure, String name, Map<String, FileEntry> tokens) {
        if (failure instanceof RegistryException rejection
                && (rejection.code() == RegistryException.Code.FAILED_PRECONDITION
                        || rejection.code() == RegistryException.Code.RESOURCE_EXHAUSTED)) {
            return RegistryException.of(
                    rejection.code(), ErrorText.TOKEN_NOT_REVOKED.of(name, rejection.sentence(), paths(tokens)));
        }
        return failure;
    }

    private static String paths(Map<String, FileEntry> entries) {
        return entries.values().stream().map(FileEntry::path).distinct().collect(Collectors.joining(", "));
    }
}
