// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.OutboundStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The fuzzy watches of one client, at most one for each pattern. Confined to the session's loop. */
final class FuzzyWatches {

    private final NacosContext context;
    private final EventLoop loop;
    private final OutboundStream out;
    private final Map<FuzzyPattern, FuzzyWatch> watches = new HashMap<>(2);

    FuzzyWatches(NacosContext context, EventLoop loop, OutboundStream out) {
        this.context = context;
        this.loop = loop;
        this.out = out;
    }

    /**
     * Starts or ends a watch.
     *
     * @param readable tests whether the caller may see a service
     * @param principal the name of the caller's principal, or empty
     */
    void onRequest(RequestBody body, Predicate<ServiceName> readable, String principal, ResponseWriter response) {
        FuzzyPattern pattern = FuzzyPattern.parse(body.pattern);
        switch (body.watchType) {
            case "WATCH" -> {
                if (!watches.containsKey(pattern) && !add(pattern, principal)) {
                    response.refuse(
                            GrpcErrorCode.TOO_MANY_PATTERNS,
                            "fuzzy watch pattern count is over limit: " + FuzzyWatchIndex.MAX_PATTERNS + ", "
                                    + FuzzyWatchIndex.MAX_PATTERNS_PER_CLIENT + " for one client");
                    return;
                }
                FuzzyWatch watch = Objects.requireNonNull(watches.get(pattern));
                try {
                    watch(watch, readable, body, response);
                } catch (RegistryException refusal) {
                    watches.remove(pattern);
                    watch.close();
                    throw refusal;
                }
            }
            case "CANCEL_WATCH" -> {
                FuzzyWatch watch = watches.remove(pattern);
                if (watch != null) {
                    watch.close();
                }
                response.ok(json -> {});
            }
            default -> throw RegistryException.invalid("watchType", body.watchType, "WATCH or CANCEL_WATCH");
        }
    }

    /** Adds a watch; false if there are too many patterns. */
    private boolean add(FuzzyPattern pattern, String principal) {
        FuzzyWatch watch = new FuzzyWatch(context, loop, out, pattern, principal);
        if (watches.size() >= FuzzyWatchIndex.MAX_PATTERNS_PER_CLIENT
                || !context.watches().add(watch)) {
            return false;
        }
        watches.put(pattern, watch);
        return true;
    }

    private static void watch(
            FuzzyWatch watch, Predicate<ServiceName> readable, RequestBody body, ResponseWriter response) {
        List<ServiceName> known = known(watch.pattern(), body.receivedKeys).stream()
                .filter(readable)
                .toList();
        watch.reserve(known);
        watch.synchronize(
                readable,
                known,
                body.initializing,
                isComplete -> response.guard(() -> {
                    if (isComplete) {
                        response.ok(json -> {});
                    } else {
                        response.refuse(
                                GrpcErrorCode.TOO_MANY_MATCHES,
                                "fuzzy watch pattern matched service count is over limit: " + FuzzyWatch.MAX_MATCHES);
                    }
                }));
    }

    /** The services that the client knows already. */
    private static List<ServiceName> known(FuzzyPattern pattern, List<String> keys) {
        return keys.stream()
                .map(FuzzyPattern::parseKey)
                .filter(Objects::nonNull)
                .filter(pattern::matches)
                .distinct()
                .limit(2L * FuzzyWatch.MAX_MATCHES)
                .toList();
    }

    /** The stream can take messages again. */
    void onWritable() {
        watches.values().forEach(FuzzyWatch::send);
    }

    void endStartupGrace() {
        watches.values().forEach(FuzzyWatch::endStartupGrace);
    }

    /** Permissions have changed. */
    void reauthorize() {
        watches.values().forEach(FuzzyWatch::reauthorize);
    }

    void close() {
        watches.values().forEach(FuzzyWatch::close);
        watches.clear();
    }
}
