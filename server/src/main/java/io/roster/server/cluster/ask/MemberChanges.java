// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.ask;

import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.MemberChange;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.MemberWatcher;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Changes the files with the members on all servers. Thread: any; does not block. */
public final class MemberChanges {

    private static final long TIMEOUT_MS = 5_000;

    private final MemberSource source;
    private final LogMembers members;
    private final MemberCalls calls;
    private final MemberWatcher watcher;

    /**
     * @param members the present members
     * @param watcher reads the changed file, on its thread
     */
    public MemberChanges(MemberSource source, LogMembers members, MemberCalls calls, MemberWatcher watcher) {
        this.calls = calls;
        this.source = source;
        this.members = members;
        this.watcher = watcher;
    }

    /** Changes the file of this server. Fails with a RegistryException if that is not possible. */
    CompletableFuture<Void> applyHere(MemberChange change) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        source.change(change.getMember(), change.getAdded());
                        watcher.read();
                    } catch (IOException unwritable) {
                        throw new CompletionException(RegistryException.precondition(
                                ErrorText.MEMBERS_FILE_UNWRITABLE.of(unwritable.getMessage())));
                    }
                },
                watcher.thread());
    }

    /** Changes the files of all servers; see {@link io.roster.server.cluster.member.Members#change}. */
    public CompletableFuture<List<String>> apply(MemberChange change) {
        return applyHere(change)
                .thenCompose(unused -> calls.ask(
                        members.others().stream()
                                .filter(name -> !name.equals(change.getMember()))
                                .sorted()
                                .toList(),
                        ClusterGrpc.getChangeMembersMethod(),
                        change,
                        TIMEOUT_MS))
                .thenApply(Answers::failed);
    }
}
