// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.bench.load.BenchException;
import io.roster.bench.process.ProgramFile;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Result;
import io.roster.bench.result.Round;
import io.roster.bench.result.Series;
import io.roster.bench.result.Table;
import io.roster.bench.wire.Address;
import io.roster.bench.workload.Plan;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * {@code roster-bench sdk}: Roster's SDK beside Nacos's Java client, against one server. Each round starts a new JVM for
 * each of them. Used by one thread.
 */
public final class LibraryComparison {

    public static final String NAME = "sdk";

    /** Up to 3.1, each choice rewrites the cached list without a lock, so choices on several threads can throw. */
    private static final String NACOS_VERSION = "3.2.1";

    /** The tests' copy, as seen from the harness. */
    private static final String NACOS_JARS = "../src/test/nacos-client/" + NACOS_VERSION + "/target/dependency";

    private record Choices(int instances, Figure oneThread, Figure fourThreads) {}

    private static final List<Choices> CHOICES = List.of(
            new Choices(10, Figure.CHOICE_10, Figure.CHOICE_10_CONCURRENT),
            new Choices(100, Figure.CHOICE_100, Figure.CHOICE_100_CONCURRENT),
            new Choices(1_000, Figure.CHOICE_1000, Figure.CHOICE_1000_CONCURRENT));

    private record Side(String library, String classPath, List<Round> rounds) {}

    private final Plan plan;
    private final long durationMs;
    private final int changes;
    private final Side sdk;
    private final Side nacos;

    /** @param sdkJar a {@code roster-client-all.jar} to measure instead of the harness's own SDK */
    public LibraryComparison(Plan plan, @Nullable Path sdkJar) {
        this.plan = plan;
        durationMs = Math.round(1_000 * plan.seconds(1));
        // An even number, so that an instance which joins leaves again.
        changes = 2 * (int) Math.max(1, durationMs / 5);
        Path jars = ProgramFile.directory().resolve(NACOS_JARS).normalize();
        if (!Files.isDirectory(jars)) {
            throw new BenchException("Nacos's client is not in " + jars + " (run: ./mvnw -Pbench -DskipTests package)");
        }
        if (sdkJar != null && !Files.isRegularFile(sdkJar)) {
            throw new BenchException("--sdk-jar: " + sdkJar + " (expected: a roster-client-all.jar)");
        }
        String own = System.getProperty("java.class.path");
        sdk = new Side(Application.SDK, sdkJar == null ? own : sdkJar + File.pathSeparator + own, new ArrayList<>());
        nacos = new Side("nacos", own + File.pathSeparator + jars.resolve("*"), new ArrayList<>());
    }

    /** Runs all rounds against the main port of a server. */
    public Result run(String server) throws IOException {
        long startedNs = System.nanoTime();
        Path home = Files.createTempDirectory("roster-bench-");
        try (RosterClient provider = RosterClient.builder()
                .servers(server)
                .timeout(Duration.ofMinutes(1))
                .build()) {
            provider.registerInstances("first", instances(1));
            provider.registerInstances("unsubscribed", instances(100));
            CHOICES.forEach(each -> provider.registerInstances("of-" + each.instances(), instances(each.instances())));
            provider.registerInstances("versions", inTwoVersions(instances(1_000)));
            List<Side> order = new ArrayList<>(List.of(sdk, nacos));
            int warmup = plan.warmup(1);
            for (int round = -warmup; round < plan.rounds(5); round++) {
                for (Side side : order) {
                    Round measured = measure(side, provider, server, home);
                    System.err.println(NAME + ' ' + side.library() + "  " + Table.summary(measured));
                    if (round >= 0) {
                        side.rounds().add(measured);
                    }
                }
                Collections.reverse(order);
            }
        } finally {
            MoreFiles.deleteRecursively(home, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        return new Result(
                NAME,
                "each library's protocol",
                plan.used(),
                new Series("SDK", sdk.rounds()),
                new Series("Nacos client " + NACOS_VERSION, nacos.rounds()),
                (System.nanoTime() - startedNs) / 1e9);
    }

    private static List<Instance> instances(int count) {
        return IntStream.range(0, count)
                .mapToObj(Address::of)
                .map(address -> Instance.of(address.ip(), address.port()))
                .toList();
    }

    private static List<Instance> inTwoVersions(List<Instance> all) {
        return IntStream.range(0, all.size())
                .mapToObj(i -> all.get(i).toBuilder()
                        .metadata(Map.of("version", i % 2 == 0 ? "v1" : "v2"))
                        .build())
                .toList();
    }

    private Round measure(Side side, RosterClient provider, String server, Path home) throws IOException {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        long startedNs = System.nanoTime();
        try (ApplicationProcess application = new ApplicationProcess(side.library(), side.classPath(), server, home)) {
            application.nextResponse();
            figures.put(Figure.TIME, (System.nanoTime() - startedNs) / 1e6);
            figures.put(Figure.STARTUP_CPU, 1e3 * Usage.of(application.pid()).cpuSeconds());
            figures.put(Figure.CHOICE_UNSUBSCRIBED, nanosPerChoice(application, "unsubscribed", 1));
            for (Choices each : CHOICES) {
                String service = "of-" + each.instances();
                application.ask("subscribe " + service);
                figures.put(each.oneThread(), nanosPerChoice(application, service, 1));
                figures.put(each.fourThreads(), nanosPerChoice(application, service, 4));
            }
            // The first version warms up.
            application.ask("choose-version versions v1 " + durationMs);
            figures.put(Figure.CHOICE_BY_METADATA, application.ask("choose-version versions v2 " + durationMs));
            figures.put(Figure.PUSH_CPU, microsPerPush(application, change -> changeWeight(provider, change)));
            figures.put(Figure.JOIN_CPU, microsPerPush(application, change -> joinOrLeave(provider, change)));
        }
        return new Round(figures, new Histogram(1));
    }

    /** The first of two runs warms the JVM up. */
    private double nanosPerChoice(ApplicationProcess application, String service, int threads) throws IOException {
        String command = "choose " + service + ' ' + threads + ' ' + durationMs;
        application.ask(command);
        return application.ask(command);
    }

    /** The first of two runs warms the JVM up. Each change waits for the listener, so that none is merged. */
    private double microsPerPush(ApplicationProcess application, IntConsumer change) throws IOException {
        double beforeNs = 0;
        for (int run = 0; run < 2; run++) {
            beforeNs = application.ask("cpu");
            for (int i = 1; i <= changes; i++) {
                change.accept(i);
                application.ask("await of-1000");
            }
        }
        return (application.ask("cpu") - beforeNs) / changes / 1e3;
    }

    /** The last change makes the weights equal again. */
    private void changeWeight(RosterClient provider, int change) {
        int weight = change == changes ? 1 : 2 + change % 2;
        provider.registerInstance(
                "of-1000", instances(1).get(0).toBuilder().weight(weight).build());
    }

    /** Its address sorts into the middle of the list. */
    private static void joinOrLeave(RosterClient provider, int change) {
        Address middle = Address.of(500);
        if (change % 2 == 1) {
            provider.registerInstance("of-1000", middle.ip(), middle.port() + 1);
        } else {
            provider.deregisterInstance("of-1000", middle.ip(), middle.port() + 1);
        }
    }
}
