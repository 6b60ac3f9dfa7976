// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import io.roster.bench.process.LogLevel;
import io.roster.bench.wire.Address;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The measured process. Arguments: {@code sdk} or {@code nacos}, and a server. It registers and subscribes, and then
 * responds to each command on its standard input with one number.
 */
public final class Application {

    /** Other lines of the output are logs. */
    static final String RESPONSE = "= ";

    static final String SDK = "sdk";

    /** So many choices pass between two readings of the clock, unless they are slow. */
    private static final int MAX_BATCH = 1_024;

    private final Library library;
    private final Map<String, Semaphore> lists = new HashMap<>();

    private Application(Library library) {
        this.library = library;
    }

    /** Runs until the end of its input. */
    public static void main(String[] arguments) throws Exception {
        // A library's threads would otherwise keep the process alive, and the harness waiting.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        LogLevel.warningsOnly();
        Application application = new Application(
                arguments[0].equals(SDK) ? RosterLibrary.connect(arguments[1]) : NacosLibrary.connect(arguments[1]));
        Address own = Address.local(0);
        application.library.register("application", own.ip(), own.port());
        System.out.println(RESPONSE + application.subscribe("first"));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println(RESPONSE + application.run(line.split(" ", -1)));
        }
        System.exit(0);
    }

    private double run(String[] words) throws Exception {
        return switch (words[0]) {
            case "subscribe" -> subscribe(words[1]);
            case "await" -> awaitList(words[1]);
            case "choose-version" -> nanosPerChoice(ofVersion(words[1], words[2]), 1, Long.parseLong(words[3]));
            case "choose" ->
                nanosPerChoice(() -> library.choose(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]));
            case "cpu" -> cpuNanosOfOtherThreads();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private int subscribe(String service) throws Exception {
        Semaphore arrived = new Semaphore(0);
        lists.put(service, arrived);
        library.subscribe(service, arrived::release);
        return awaitList(service);
    }

    private Library.Choice ofVersion(String service, String version) throws Exception {
        Semaphore arrived = new Semaphore(0);
        lists.put(service, arrived);
        Library.Choice choice = library.subscribe(service, Map.of("version", version), arrived::release);
        awaitList(service);
        return choice;
    }

    private int awaitList(String service) throws InterruptedException {
        if (!Objects.requireNonNull(lists.get(service)).tryAcquire(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("no list of " + service + " has arrived");
        }
        return 0;
    }

    /** The elapsed time divided by the choices of all threads. */
    private static double nanosPerChoice(Library.Choice choice, int threads, long durationMs) throws Exception {
        long startNs = System.nanoTime();
        Callable<Long> choices = () -> chooseUntil(choice, startNs + TimeUnit.MILLISECONDS.toNanos(durationMs));
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            long count = 0;
            for (Future<Long> each : pool.invokeAll(Collections.nCopies(threads, choices))) {
                count += each.get();
            }
            return (double) (System.nanoTime() - startNs) / count;
        } finally {
            pool.shutdown();
        }
    }

    private static long chooseUntil(Library.Choice choice, long endNs) throws Exception {
        long count = 0;
        do {
            long batch = Math.min(1 + count / 16, MAX_BATCH);
            for (long i = 0; i < batch; i++) {
                if (choice.next() == 0) {
                    throw new IllegalStateException("a chosen instance has no port");
                }
            }
            count += batch;
        } while (System.nanoTime() < endNs);
        return count;
    }

    /** The JVM's compilers and collectors are no Java threads, so they do not count. */
    private static long cpuNanosOfOtherThreads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long own = threads.getCurrentThreadCpuTime();
        return Arrays.stream(threads.getAllThreadIds())
                        .map(id -> Math.max(0, threads.getThreadCpuTime(id)))
                        .sum()
                - own;
    }
}
