// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks at the threads that gRPC has started since this object was created. gRPC gives no access to the thread of a
 * connection, so they are found by their names. Older ones have loaded their classes, and serve the application.
 * Immutable.
 */
final class GrpcThreads {

    /** The classes whose native methods wait for the network: Netty's transports, the JDK's selectors, and DNS. */
    private static final Pattern NETWORK =
            Pattern.compile(".*\\.netty\\.channel\\..*|sun\\.nio\\.ch\\..*|java\\.net\\..*");

    private final Set<Long> older = all().map(GrpcThreads::idOf).collect(Collectors.toUnmodifiableSet());

    /** Whether one of them is running, or waits for a processor or for a class that another thread is loading. */
    boolean isAnyNewOneBusy() {
        return all().filter(thread -> !older.contains(idOf(thread))).anyMatch(GrpcThreads::isBusy);
    }

    private static boolean isBusy(Thread thread) {
        Thread.State state = thread.getState();
        if (state != Thread.State.RUNNABLE) {
            return state == Thread.State.BLOCKED;
        }
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0
                && !(stack[0].isNativeMethod()
                        && NETWORK.matcher(stack[0].getClassName()).matches());
    }

    private static Stream<Thread> all() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        if (group == null) {
            return Stream.empty();
        }
        while (group.getParent() != null) {
            group = group.getParent();
        }
        Thread[] threads = new Thread[2 * group.activeCount()];
        return Arrays.stream(threads, 0, group.enumerate(threads))
                .filter(thread -> thread.getName().startsWith("grpc-"));
    }

    @SuppressWarnings("deprecation") // Java 17 has no threadId().
    private static long idOf(Thread thread) {
        return thread.getId();
    }
}
