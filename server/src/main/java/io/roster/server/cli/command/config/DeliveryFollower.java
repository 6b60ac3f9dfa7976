// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Polls what the listeners do with a change until all have it or the time is up. Used by one thread. */
final class DeliveryFollower implements DeliveryWait {

    private static final long FIRST_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 1_000;

    /** Longer than a server waits for a silent member. */
    private static final long CALL_TIMEOUT_S = 15;

    private final ServerCommand command;
    private final long timeoutMs;
    private final Map<ConfigKey, Integer> listenersBefore = new HashMap<>();
    private Connection server;
    private boolean hasFailed;

    /** Counts the listeners before the change, which also shows that the caller's role allows that. */
    DeliveryFollower(ServerCommand command, Connection server, List<ConfigKey> keys, long timeoutMs) {
        this.command = command;
        this.server = server;
        this.timeoutMs = timeoutMs;
        keys.forEach(key -> listenersBefore.put(key, DeliveryProgress.connected(read(key))));
    }

    @Override
    public void await(List<ConfigKey> keys, long revision, PrintWriter out) throws IOException {
        if (!command.isJson()) {
            out.println("Waiting up to " + Table.duration(timeoutMs) + " for the listeners.");
        }
        out.flush();
        List<DeliveryProgress> all = keys.stream()
                .map(key -> new DeliveryProgress(key, revision, listenersBefore.getOrDefault(key, 0)))
                .toList();
        try {
            follow(all);
        } finally {
            server.close();
        }
        all.forEach(each -> each.print(command.isJson(), out));
        if (all.stream().anyMatch(DeliveryProgress::isRejected)) {
            throw CommandException.found("listeners have rejected the change, but it stays published. Publish a fix,"
                    + " or restore an earlier version with roster config rollback");
        }
        List<String> doubts = all.stream()
                .filter(each -> !each.doubt().isEmpty())
                .map(each -> DeliveryText.name(each.key()) + ": " + each.doubt())
                .toList();
        if (!doubts.isEmpty()) {
            throw new CommandException("the change was published, but its outcome is unknown. " + doubts.get(0)
                    + (doubts.size() > 1 ? " (and " + (doubts.size() - 1) + " more)" : "")
                    + "; see roster config listeners");
        }
    }

    private void follow(List<DeliveryProgress> all) throws IOException {
        long startNanos = System.nanoTime();
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
            poll(all.stream().filter(each -> !each.isOver()).toList());
            long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (leftMs <= 0 || all.stream().allMatch(DeliveryProgress::isOver)) {
                return;
            }
            Threads.sleep(Math.min(pauseMs, leftMs), "waiting for the listeners");
        }
    }

    /** After any failure the next poll connects and logs in again, perhaps to another server. */
    private void poll(List<DeliveryProgress> open) throws IOException {
        try {
            if (hasFailed) {
                server.close();
                server = command.connection.open();
            }
            open.forEach(each -> each.onSummary(read(each.key())));
            hasFailed = false;
        } catch (StatusRuntimeException failure) {
            hasFailed = true;
            open.stream().filter(each -> !each.isOver()).forEach(each -> each.onFailure(failure.getStatus()));
        }
    }

    private ConfigDelivery read(ConfigKey key) {
        return server.configs()
                .withDeadlineAfter(CALL_TIMEOUT_S, TimeUnit.SECONDS)
                .getDelivery(GetConfigDeliveryRequest.newBuilder()
                        .setKey(key)
                        .setLinearizable(true)
                        .build());
    }
}
