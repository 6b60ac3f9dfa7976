// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.PrivateRegistry;
import io.roster.server.cli.logging.Logging;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.loop.Threads;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Lets the JVM of a starting member compile the code for requests, while the other members serve the clients. */
final class WarmUp {
    private static final long DURATION_MS = 3_000;
    private static final long CHECK_MS = 50;

    /** Fewer clients do not queue up at a cold member, so being ready sooner is worth more. */
    private static final int MIN_STREAMS = 500;

    private WarmUp() {}

    /** Blocks for at most three seconds, and only while all other members serve. */
    static void run(Supplier<List<MemberView>> members) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DURATION_MS);
        BooleanSupplier isDue = () -> System.nanoTime() - endNs < 0 && isWorthwhile(members.get());
        if (isDue.getAsBoolean()) {
            // On a thread of its own, so that no slow request can prolong the start.
            Thread sender = Threads.named("roster-warm-up").newThread(() -> sendRequests(isDue));
            sender.start();
            while (sender.isAlive() && isDue.getAsBoolean()) {
                Uninterruptibles.joinUninterruptibly(sender, CHECK_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    static boolean isWorthwhile(List<MemberView> members) {
        List<MemberView> others = members.stream()
                .filter(each -> each.state() != MemberView.State.SELF)
                .toList();
        return others.stream().allMatch(MemberView::isUsable)
                && others.stream().mapToInt(each -> each.info().streams()).sum() >= MIN_STREAMS;
    }

    private static void sendRequests(BooleanSupplier isDue) {
        Runnable unmute = Logging.mute();
        try (PrivateRegistry registry = new PrivateRegistry()) {
            while (isDue.getAsBoolean()) {
                GrpcTraining.run(registry.connect());
            }
        } catch (Exception failure) {
            unmute.run();
            LoggerFactory.getLogger(WarmUp.class)
                    .warn("the warm-up has failed, so the first requests will be slower", failure);
        } finally {
            unmute.run();
        }
    }
}
