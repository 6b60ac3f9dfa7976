// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.ForwardedAcknowledgement;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.AcknowledgeConfigResponse;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.Delivery;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Passes the reports of clients to their watches. A proxy may send a report to another member than the watch; then it
 * is forwarded. Thread: any.
 */
public final class Acknowledgements {

    private static final String ACKNOWLEDGE = "Config.Acknowledge";

    /** Takes well under a millisecond of the watch's loop. */
    private static final int MAX_ALSO_APPLIED = 250;

    private static final int MAX_PROPERTIES = 10;
    private static final int MAX_PROPERTY_CHARS = 100;

    private final ConfigPermissions permissions;
    private final NativeDecoder decoder;
    private final RejectedVersions rejected;
    private final Question<ForwardedAcknowledgement, Boolean> forwarded;
    private final Map<WatchKey, Watch> watches = new ConcurrentHashMap<>();

    /** The user is part of the key, so no user can report for another. */
    private record WatchKey(String user, long id) {}

    /** An open watch of this server. */
    public interface Watch {

        /** Completes with false if the watch does not have this configuration. */
        CompletableFuture<Boolean> acknowledge(ConfigKey key, Delivery report, boolean isLast);
    }

    public Acknowledgements(
            ConfigPermissions permissions, NativeDecoder decoder, OtherServers others, RejectedVersions rejected) {
        this.permissions = permissions;
        this.decoder = decoder;
        this.rejected = rejected;
        this.forwarded = new Question<>(
                others,
                "AcknowledgeConfig",
                Encoding.of(ForwardedAcknowledgement.parser()),
                Encoding.FLAG,
                this::deliver);
    }

    public void addTo(UnaryMethods methods) {
        methods.later(ConfigGrpc.getAcknowledgeMethod(), this::acknowledge);
    }

    public void add(String user, long id, Watch watch) {
        watches.put(new WatchKey(user, id), watch);
    }

    public void remove(String user, long id, Watch watch) {
        watches.remove(new WatchKey(user, id), watch);
    }

    private CompletableFuture<AcknowledgeConfigResponse> acknowledge(AcknowledgeConfigRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.READ, key, ACKNOWLEDGE);
        if (request.getWatchId() == 0) {
            throw RegistryException.invalid("watch_id", 0, "that of the watch");
        }
        Map<ConfigKey, Long> applied = alsoApplied(request, caller);
        ForwardedAcknowledgement report = ForwardedAcknowledgement.newBuilder()
                .setUser(caller.authenticatedName())
                .setWatchId(request.getWatchId())
                .setKey(ConfigMapper.stored(key))
                .setRevision(request.getRevision())
                .setError(Text.shown(request.getError().replace('\n', ' ')))
                .addAllRestartProperties(shown(request.getRestartPropertiesList()))
                .setRestartInherited(request.getRestartInherited())
                .putAllOverriddenProperties(shown(request.getOverriddenPropertiesMap()))
                .setLeaving(request.getLeaving())
                .build();
        return deliver(report)
                .thenCompose(isFound -> isFound
                        ? deliverApplied(report, applied)
                        : forward(report, key).thenApply(done -> AcknowledgeConfigResponse.getDefaultInstance()));
    }

    private Map<ConfigKey, Long> alsoApplied(AcknowledgeConfigRequest request, Caller caller) {
        if (request.getAlsoAppliedCount() > MAX_ALSO_APPLIED) {
            throw RegistryException.invalid(
                    "also_applied", request.getAlsoAppliedCount(), ErrorText.RANGE.of(0, MAX_ALSO_APPLIED));
        }
        Map<ConfigKey, Long> applied = new HashMap<>();
        request.getAlsoAppliedMap().forEach((dataId, revision) -> {
            ConfigKey key = decoder.configKey(
                    request.getKey().toBuilder().setDataId(dataId).build());
            permissions.authorize(caller, Role.READ, key, ACKNOWLEDGE);
            applied.put(key, revision);
        });
        return applied;
    }

    /** These reports are never forwarded, so that one call causes at most one question to the other members. */
    private CompletableFuture<AcknowledgeConfigResponse> deliverApplied(
            ForwardedAcknowledgement first, Map<ConfigKey, Long> applied) {
        Watch watch = watches.get(new WatchKey(first.getUser(), first.getWatchId()));
        if (watch == null || applied.isEmpty()) {
            return CompletableFuture.completedFuture(AcknowledgeConfigResponse.getDefaultInstance());
        }
        return Futures.all(applied.entrySet().stream()
                        .map(each -> watch.acknowledge(each.getKey(), Delivery.reported(each.getValue(), ""), false))
                        .toList())
                .thenApply(found -> AcknowledgeConfigResponse.newBuilder()
                        .setTookAlsoApplied(true)
                        .build());
    }

    private static List<String> shown(List<String> properties) {
        return properties.stream()
                .limit(MAX_PROPERTIES)
                .map(Acknowledgements::shown)
                .toList();
    }

    private static Map<String, String> shown(Map<String, String> sources) {
        return sources.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_PROPERTIES)
                .collect(Collectors.toMap(
                        each -> shown(each.getKey()), each -> shown(each.getValue()), (first, next) -> first));
    }

    private static String shown(String name) {
        int[] points = Text.shown(name).codePoints().limit(MAX_PROPERTY_CHARS).toArray();
        return new String(points, 0, points.length);
    }

    /** Completes with false if this server does not have the watch. */
    private CompletableFuture<Boolean> deliver(ForwardedAcknowledgement report) {
        Watch watch = watches.get(new WatchKey(report.getUser(), report.getWatchId()));
        if (watch == null) {
            return CompletableFuture.completedFuture(false);
        }
        ConfigKey key = ConfigMapper.key(report.getKey());
        if (!report.getError().isEmpty()) {
            rejected.add(key, report.getRevision());
            return watch.acknowledge(
                    key, Delivery.reported(report.getRevision(), report.getError()), report.getLeaving());
        }
        return watch.acknowledge(
                key,
                Delivery.accepted(
                        report.getRevision(),
                        report.getRestartPropertiesList(),
                        report.getRestartInherited(),
                        report.getOverriddenPropertiesMap()),
                report.getLeaving());
    }

    private CompletableFuture<Void> forward(ForwardedAcknowledgement report, ConfigKey key) {
        return forwarded.askOthers(report).thenAccept(answers -> {
            if (!answers.values().contains(true)) {
                String text = "no watch of " + key + " has this ID and user";
                throw answers.problem().isEmpty()
                        ? RegistryException.notFound(text)
                        : RegistryException.unavailable(text + ", but not all servers have responded; try again");
            }
        });
    }
}
