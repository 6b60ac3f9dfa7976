// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.common.collect.ImmutableList;
import io.roster.proto.storage.v1.Record;
import io.roster.server.core.model.Limits;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.fixture.TestNode;
import java.util.List;

/** Starts a {@link TestNode} with the state of another, as a restarted server does with its snapshot. */
public final class RestoredNode {

    private RestoredNode() {}

    /**
     * Starts a node with the state of {@code former}.
     *
     * @param startupGraceMs the startup grace, in which clients with a stream can reconnect
     */
    public static TestNode restore(TestNode former, Limits limits, long startupGraceMs, long epoch) {
        var state = former.registry().records();
        former.settle();
        List<Record> saved = ImmutableList.<Record>builder()
                .addAll(save(state.join()))
                .addAll(former.commands().unsaved())
                .build();
        return new TestNode(2, limits, startupGraceMs, epoch, node -> restore(saved, node));
    }

    /** What a server writes to its file. */
    public static List<Record> save(List<ServiceRecord> state) {
        return ImmutableList.copyOf(RecordWriter.records(state));
    }

    /** Fills a node that has not started yet. */
    public static void restore(List<Record> saved, TestNode node) {
        WarmStart start = new WarmStart(
                node.registry(), node.commands(), node.clients(), node.loops().get(0));
        for (Record record : saved) {
            start.restore(record);
            // WarmStart waits for its commands, and only this thread can run them.
            node.settle();
        }
        start.finish();
    }
}
