// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.fasterxml.jackson.core.JsonGenerator;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.operator.ConfigOperations;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.OutboundStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fuzzy watches of one client on the names of configurations. The client learns which ones exist, not what they contain.
 * Confined to the session's loop, except for {@link #onChange}.
 */
final class ConfigFuzzyWatches {

    /** The limits of Nacos. */
    private static final int MAX_PATTERNS = 20;

    private static final int MAX_MATCHES = 500;
    private static final int BATCH = 20;

    /** Configurations visited in one slice: well under a millisecond. */
    private static final int SLICE = 5_000;

    private final NacosContext context;
    private final ConfigOperations configs;
    private final EventLoop loop;
    private final OutboundStream out;
    private final Map<FuzzyPattern, Watch> watches = new HashMap<>(0);

    /** Whether a change was not sent because the client did not read. */
    private boolean isBehind;

    /**
     * One watch.
     *
     * @param known the names that the client knows
     * @param memory counts the memory of these
     */
    private record Watch(Predicate<ConfigKey> readable, Set<ConfigKey> known, Budget.Reservation memory) {}

    /** A configuration that began or ceased to exist. */
    private record Change(ConfigKey key, boolean exists) {}

    ConfigFuzzyWatches(NacosContext context, EventLoop loop, OutboundStream out) {
        this.context = context;
        this.configs = context.shared().operator().configs();
        this.loop = loop;
        this.out = out;
    }

    /** Starts or ends a watch. */
    void onRequest(RequestHandlers.Request request) {
        ConfigBody body = request.body().config;
        FuzzyPattern pattern = FuzzyPattern.parse(body.pattern);
        if (body.watchType.equals("CANCEL_WATCH")) {
            remove(pattern, watches.get(pattern));
            request.response().ok(json -> {});
            return;
        }
        if (!body.watchType.equals("WATCH")) {
            throw RegistryException.invalid("watchType", body.watchType, "WATCH or CANCEL_WATCH");
        }
        if (!watches.containsKey(pattern) && watches.size() >= MAX_PATTERNS) {
            request.response()
                    .refuse(
                            GrpcErrorCode.TOO_MANY_PATTERNS,
                            "fuzzy watch pattern count is over limit: " + MAX_PATTERNS);
            return;
        }
        boolean isNew = !watches.containsKey(pattern);

        Watch watch = new Watch(
                configs.readable(request.caller()),
                new HashSet<>(),
                context.shared().listening(request.caller()));
        body.receivedKeys.stream().map(ConfigFuzzyWatches::key).forEach(key -> {
            if (key != null && pattern.matches(service(key))) {
                watch.known().add(key);
            }
        });
        // Before the search, so that no change is missed.
        if (watches.isEmpty()) {
            context.configs().add(this);
        }
        end(watches.put(pattern, watch));
        search(
                pattern,
                watch,
                matching -> request.response().guard(() -> {
                    if (matching.size() > MAX_MATCHES) {
                        if (isNew) {
                            remove(pattern, watch);
                        }
                        request.response()
                                .refuse(
                                        GrpcErrorCode.TOO_MANY_MATCHES,
                                        "fuzzy watch pattern matched config count is over limit: " + MAX_MATCHES);
                        return;
                    }
                    try {
                        watch.memory().add(bytes(matching) + bytes(watch.known()));
                    } catch (RegistryException full) {
                        remove(pattern, watch);
                        throw full;
                    }
                    request.response().ok(json -> {});
                    sendDifferences(pattern, watch, matching, body.initializing);
                }));
    }

    private void remove(FuzzyPattern pattern, @Nullable Watch watch) {
        end(watch);
        if (watch != null && watches.remove(pattern, watch) && watches.isEmpty()) {
            context.configs().remove(this);
        }
    }

    private static long bytes(Set<ConfigKey> keys) {
        return Budget.bytes() + keys.stream().mapToLong(ConfigKey::bytes).sum();
    }

    private static void end(@Nullable Watch watch) {
        if (watch != null) {
            watch.memory().end();
        }
    }

    /** Patterns are the same as those for services. */
    private static ServiceName service(ConfigKey key) {
        return new ServiceName(key.namespace(), key.group(), key.dataId());
    }

    /** Finds the configurations that a client should know; more than {@link #MAX_MATCHES} if there are too many. */
    private void search(FuzzyPattern pattern, Watch watch, Consumer<Set<ConfigKey>> done) {
        Set<ConfigKey> matching = new HashSet<>();
        loop.inSlices(
                configs.all().ofNamespace(pattern.namespace()).iterator(),
                SLICE,
                entry -> {
                    if (matching.size() <= MAX_MATCHES
                            && pattern.matches(service(entry.key()))
                            && exists(entry.key(), watch)) {
                        matching.add(entry.key());
                    }
                    return 1;
                },
                () -> done.accept(matching));
    }

    /** Whether there is a configuration that the client may read. */
    private boolean exists(ConfigKey key, Watch watch) {
        ConfigEntry entry = configs.all().find(key);
        return entry != null && entry.current() != null && watch.readable().test(key);
    }

    /** Sends what the client does not know yet; it counts as known from now on. */
    private void sendDifferences(FuzzyPattern pattern, Watch watch, Set<ConfigKey> matching, boolean isInitializing) {
        if (!watch.equals(watches.get(pattern))) {
            return;
        }
        List<Change> differences = new ArrayList<>();
        // Some may have changed since they were found.
        for (ConfigKey key : List.copyOf(watch.known())) {
            if (!exists(key, watch)) {
                watch.known().remove(key);
                differences.add(new Change(key, false));
            }
        }
        for (ConfigKey key : matching) {
            if (exists(key, watch) && watch.known().add(key)) {
                differences.add(new Change(key, true));
            }
        }
        sendBatches(pattern, differences, isInitializing);
    }

    private void sendBatches(FuzzyPattern pattern, List<Change> changes, boolean isInitializing) {
        String type = isInitializing ? "FUZZY_WATCH_INIT_NOTIFY" : "FUZZY_WATCH_DIFF_SYNC_NOTIFY";
        int total = (changes.size() + BATCH - 1) / BATCH;
        for (int i = 0; i < total; i++) {
            sendBatch(
                    pattern, type, changes.subList(i * BATCH, Math.min((i + 1) * BATCH, changes.size())), total, i + 1);
        }
        if (isInitializing) {
            sendBatch(pattern, "FINISH_FUZZY_WATCH_INIT_NOTIFY", List.of(), 0, 0);
        }
    }

    private void sendBatch(FuzzyPattern pattern, String syncType, List<Change> changes, int total, int current) {
        out.send(Payloads.of("ConfigFuzzyWatchSyncRequest", json -> {
            start(json);
            json.writeStringField("groupKeyPattern", pattern.toString());
            json.writeStringField("syncType", syncType);
            json.writeArrayFieldStart("contexts");
            for (Change change : changes) {
                json.writeStartObject();
                json.writeStringField("groupKey", text(change.key()));
                json.writeStringField("changedType", change.exists() ? "ADD_CONFIG" : "DELETE_CONFIG");
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("totalBatch", total);
            json.writeNumberField("currentBatch", current);
        }));
    }

    private void start(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("headers");
        json.writeEndObject();
        json.writeStringField("requestId", context.requestIds().get());
        json.writeStringField("module", "config");
    }

    /** A configuration has changed. Any thread. */
    void onChange(ConfigKey key) {
        loop.run(() -> watches.forEach((pattern, watch) -> {
            if (pattern.matches(service(key)) && watch.readable().test(key)) {
                update(watch, key);
            }
        }));
    }

    private void update(Watch watch, ConfigKey key) {
        boolean exists = exists(key, watch);
        if (exists == watch.known().contains(key) || (exists && watch.known().size() >= MAX_MATCHES)) {
            return;
        }
        if (!out.isReady()) {
            isBehind = true;
            return;
        }
        if (exists) {
            watch.known().add(key);
        } else {
            watch.known().remove(key);
        }
        out.send(Payloads.of("ConfigFuzzyWatchChangeNotifyRequest", json -> {
            start(json);
            json.writeStringField("groupKey", text(key));
            json.writeStringField("changeType", exists ? "CONFIG_CHANGED" : "DELETE_CONFIG");
        }));
    }

    /** The stream can take messages again. */
    void onWritable() {
        if (isBehind) {
            isBehind = false;
            Map.copyOf(watches)
                    .forEach((pattern, watch) ->
                            search(pattern, watch, matching -> sendDifferences(pattern, watch, matching, false)));
        }
    }

    void close() {
        if (!watches.isEmpty()) {
            watches.values().forEach(ConfigFuzzyWatches::end);
            watches.clear();
            context.configs().remove(this);
        }
    }

    /** The name of a configuration as {@code dataId+group+namespace}. */
    private static String text(ConfigKey key) {
        return escape(key.dataId()) + '+' + escape(key.group()) + '+' + escape(key.namespace());
    }

    private static String escape(String text) {
        return text.replace("%", "%25").replace("+", "%2B");
    }

    private static @Nullable ConfigKey key(String text) {
        String[] parts = text.split("\\+", -1);
        if (parts.length != 3) {
            return null;
        }
        for (int i = 0; i < parts.length; i++) {
            parts[i] = parts[i].replace("%2B", "+").replace("%25", "%");
        }
        return new ConfigKey(parts[2], parts[1], parts[0]);
    }
}
