// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.loop.Threads;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the member list again, and reports each change. Thread: any; its state is confined to its lane. */
public final class MemberWatcher implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MemberWatcher.class);

    private static final long READ_MS = 3_000;
    private static final long FIRST_READ_MS = 1_000;
    private static final int FIRST_READS_PER_WARNING = 10;

    /** Each member sends one change at a time, so the bound is not reached. */
    private static final Purpose SOURCE = new Purpose("member-list", "changes of the members file", 1, 1_000);

    private final Lane lane;
    private final MemberSource source;
    private final Consumer<MemberList> cluster;
    private MemberList present;
    private @Nullable String problem;

    /**
     * @param present what the source has returned last
     * @param cluster receives later lists
     */
    public MemberWatcher(MemberSource source, MemberList present, Consumer<MemberList> cluster, Workers workers) {
        this.source = source;
        this.present = present;
        this.cluster = cluster;
        this.lane = workers.open(SOURCE);
    }

    /** Reads the members from now on. */
    public void start() {
        if (!source.isFixed()) {
            lane.offer(this::read);
            lane.every(READ_MS, this::read);
        }
    }

    /**
     * Reads the members at the start of the server. Waits until this server and more than half of the others are known: DNS may
     * not know a new server at once.
     *
     * @throws IOException if the members cannot be read, and later attempts would not help
     */
    public static MemberList first(MemberSource source) throws IOException {
        boolean waits = source.isDelayed();
        for (int reads = 0; ; reads++) {
            String problem;
            try {
                MemberList members = source.read();
                if (!waits || members.others().size() + 1 > members.size() / 2) {
                    return members;
                }
                problem = members.others().size() + 1 + " of " + members.size() + " members are known";
            } catch (IOException | RuntimeException unusable) {
                if (!waits) {
                    throw unusable;
                }
                problem = String.valueOf(unusable.getMessage());
            }
            if (reads % FIRST_READS_PER_WARNING == 0) {
                log.warn("waiting for the addresses of the members: {}", problem);
            }
            Threads.sleep(FIRST_READ_MS, "waiting for the addresses of the members");
        }
    }

    /** Adds a member to the source or removes it, and reads the members. Fails with an IOException if it cannot be written. */
    public CompletableFuture<Boolean> change(String member, boolean isAdded) {
        return lane.submit(() -> {
            source.change(member, isAdded);
            read();
            return true;
        });
    }

    private void read() {
        try {
            MemberList next = source.read(present.self());
            problem = null;
            if (!next.equals(present)) {
                present = next;
                cluster.accept(next);
            }
        } catch (IOException | RuntimeException unusable) {
            if (!String.valueOf(unusable.getMessage()).equals(problem)) {
                problem = String.valueOf(unusable.getMessage());
                log.warn("the member list cannot be used, so the previous one stays in effect: {}", problem);
            }
        }
    }

    @Override
    public void close() {
        lane.close();
    }
}
