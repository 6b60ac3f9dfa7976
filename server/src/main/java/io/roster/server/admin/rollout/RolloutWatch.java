// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Iterables;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Watches one rollout and takes its next step. The rollout itself is a gray version in the durable log. Every server watches it;
 * each step names the revision that it replaces, so it is taken once. Thread: any that may wait; guarded by this object's monitor.
 */
final class RolloutWatch {

    private static final Logger log = LoggerFactory.getLogger(RolloutWatch.class);

    /** How the reason of a finished rollout begins. */
    static final String FINISHED = "finished";

    /** It is withdrawn if more than one of so many programs fails. In a large fleet, some end for other reasons. */
    private static final int TOLERATED_OF = 10;

    /** Other gray versions come first. */
    static final int PRIORITY = -1;

    private final Registry registry;
    private final ConfigOperations configs;
    private final ConfigKey key;
    private WatchedPrograms programs;

    /** The revision of the step that is watched. */
    private long revision;

    /** Since when a program has had it, on the server's clock; null while none has. */
    private @Nullable Long sinceMs;

    /** Null until a step was checked. Any thread may read it. */
    private volatile @Nullable RolloutStatus status;

    RolloutWatch(Registry registry, ConfigOperations configs, ConfigKey key) {
        this.registry = registry;
        this.configs = configs;
        this.key = key;
        this.programs = new WatchedPrograms(registry, key);
    }

    /** The gray version of the running rollout, or null. */
    static @Nullable GrayVersion grayOf(@Nullable ConfigEntry entry) {
        return entry == null || entry.grays().isEmpty()
                ? null
                : Iterables.find(
                        entry.grays(),
                        gray -> gray.rule().kind() == GrayRule.Kind.PERCENT && Steps.ofGray(gray.name()) != null,
                        null);
    }

    static int percent(GrayVersion gray) {
        return Integer.parseInt(gray.rule().expression());
    }

    private static GrayRule rule(int percent) {
        return new GrayRule(GrayRule.Kind.PERCENT, Integer.toString(percent), PRIORITY);
    }

    @Nullable
    RolloutStatus status() {
        return status;
    }

    /** Looks at the programs, and then lets the caller publish the first step. */
    synchronized void start(Steps steps, Function<GrayRule, CompletableFuture<?>> publish) {
        if (grayOf(configs.all().find(key)) != null) {
            throw RegistryException.precondition(
                    "a rollout of " + key + " is running (expected: none; stop or finish it first)");
        }
        programs.update(listeners(), null);
        publish.apply(rule(reaching(steps.timesMs().firstKey(), steps))).join();
    }

    /** Those of all servers, also in namespaces that inherit the configuration. */
    private List<ListeningClient> listeners() {
        return Stream.concat(Stream.of(key), configs.all().heirs(key)).map(configs::listening).toList().stream()
                .flatMap(answer -> answer.join().values().stream())
                .flatMap(List::stream)
                .toList();
    }

    /** The smallest share from this one on that reaches a program: without one, a step would show nothing. */
    private int reaching(int least, Steps steps) {
        List<ClientHosts> hosts = programs.hosts(steps.gray());
        return IntStream.rangeClosed(least, 100)
                .filter(percent -> hosts.stream().anyMatch(host -> rule(percent).matches(key, host, Map.of())))
                .findFirst()
                .orElse(least);
    }

    /**
     * Takes the next step if it is due.
     *
     * @return false if the rollout has ended
     */
    synchronized boolean check() {
        ConfigEntry entry = configs.all().find(key);
        GrayVersion gray = grayOf(entry);
        if (entry == null || gray == null) {
            return false;
        }
        Steps steps = Objects.requireNonNull(Steps.ofGray(gray.name()));
        try {
            check(entry, gray, steps);
        } catch (CompletionException | RegistryException failure) {
            // Another server was first, or some do not answer. The next check sees what is in force.
            status = status(gray, steps, String.valueOf(Futures.cause(failure).getMessage()));
        }
        return grayOf(configs.all().find(key)) != null;
    }

    private void check(ConfigEntry entry, GrayVersion gray, Steps steps) {
        if (revision != gray.version().revision()) {
            if (revision > 0 && hasEndedSince(entry)) {
                // The failures of the rollout before do not count for this one.
                programs = new WatchedPrograms(registry, key);
            }
            revision = gray.version().revision();
            sinceMs = null;
        }
        programs.update(listeners(), gray);
        if (sinceMs == null && programs.reached() > 0) {
            sinceMs = registry.nowMs();
        }
        RolloutStatus now = status(
                gray,
                steps,
                programs.missing() > 0
                        ? "some programs that have got it do not listen at the moment"
                        : sinceMs == null ? "no program has it yet" : "");
        status = now;
        List<String> failures = programs.failures();
        ConfigVersion current = entry.current();
        Integer next = steps.timesMs().higherKey(percent(gray));
        if (current != null && current.revision() > revision) {
            end(configs, entry, gray, false, change(gray, "another content was published for all"));
        } else if (failures.size() * TOLERATED_OF > programs.exposed()) {
            String reason = failures.size() + " of " + programs.exposed() + " programs failed at " + percent(gray)
                    + " %: " + String.join("; ", failures.subList(0, Math.min(3, failures.size())));
            end(configs, entry, gray, false, change(gray, Text.shown(reason)));
        } else if (programs.exposed() == 0 && reaching(percent(gray), steps) > percent(gray)) {
            raise(gray, reaching(percent(gray), steps));
        } else if (now.reason().isEmpty() && now.healthyMs() >= now.stepMs()) {
            if (next == null) {
                end(configs, entry, gray, true, change(gray, FINISHED + ": its programs stayed healthy"));
            } else {
                raise(gray, reaching(next, steps));
            }
        }
    }

    private boolean hasEndedSince(ConfigEntry entry) {
        return entry.history().stream()
                .anyMatch(each -> each.revision() > revision && each.isRemoval() && Steps.ofGray(each.gray()) != null);
    }

    private RolloutStatus status(GrayVersion gray, Steps steps, String reason) {
        return new RolloutStatus(
                RolloutStatus.State.RUNNING,
                steps.text(),
                reason,
                percent(gray),
                programs.listening(),
                programs.reached(),
                sinceMs == null ? 0 : registry.nowMs() - sinceMs,
                steps.timeMs(percent(gray)));
    }

    /** A change in the name of the author of the rollout. */
    private ConfigChange change(GrayVersion gray, String message) {
        return configs.changeOfServer(gray.version().change().author(), message);
    }

    private void raise(GrayVersion gray, int percent) {
        ConfigVersion version = gray.version();
        configs.execute(new ConfigCommand.Publish(
                        key,
                        gray.name(),
                        rule(percent),
                        configs.read(version),
                        version.attributes().asPatch(),
                        new ConfigCommand.Condition(version.revision(), null),
                        change(gray, version.change().message())))
                .join();
        log.info("the rollout of {} goes on to {} %", key, percent);
    }

    /** Removes the gray version, and with {@code isFinished} publishes its content for all. The history keeps the reason. */
    static void end(
            ConfigOperations configs, ConfigEntry entry, GrayVersion gray, boolean isFinished, ConfigChange why) {
        ConfigVersion version = gray.version();
        ConfigVersion current = entry.current();
        List<ConfigCommand> commands = new ArrayList<>();
        if (isFinished) {
            commands.add(new ConfigCommand.Publish(
                    entry.key(),
                    "",
                    null,
                    configs.read(version),
                    version.attributes().asPatch(),
                    new ConfigCommand.Condition(current == null ? 0 : current.revision(), null),
                    configs.changeOfServer(
                            version.change().author(), version.change().message())));
        }
        commands.add(new ConfigCommand.Remove(
                entry.key(), gray.name(), new ConfigCommand.Condition(version.revision(), null), why));
        configs.execute(new ConfigCommand.Batch(commands)).join();
        log.atLevel(isFinished ? Level.INFO : Level.WARN)
                .log("the rollout of {} {}{}", entry.key(), isFinished ? "is " : "is withdrawn: ", why.message());
    }
}
