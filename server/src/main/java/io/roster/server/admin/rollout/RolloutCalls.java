// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static io.roster.server.config.Rollout.MAX_EXCLUSIONS;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.ExcludeFromRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.ListRolloutsRequest;
import io.roster.proto.v1.ListRolloutsResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutExclusion;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.ConfigChecks;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.FirstSealedValues;
import io.roster.server.admin.configs.OutdatedClients;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout.Criteria;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The calls of the Config service about rollouts. Thread: any. */
public final class RolloutCalls {

    /** With the longest reasons, a page stays below gRPC's default limit of 4 MiB. */
    private static final int PAGE_SIZE = 200;

    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_QUERY_LENGTH = 2_000;
    private static final Pattern CLIENT_ID = Pattern.compile("[0-9a-f]{16}");

    /** These wait for the Raft log, and a start also for the members and Prometheus. */
    private static final Purpose CHANGES = Purpose.operatorCalls("rollout-changes");

    /** An abort ends an outage, so it waits behind no other call. */
    private static final Purpose ABORTS = Purpose.operatorCalls("rollout-aborts");

    /** These only compute, and commands repeat them while they wait for a rollout. */
    private static final Purpose STATUS = new Purpose("rollout-status", "searches", 2, 1_000);

    private final ConfigPermissions permissions;
    private final ConfigPublisher publisher;
    private final ConfigChecks checks;
    private final FirstSealedValues firstSealed;
    private final Rollouts rollouts;
    private final OutdatedClients outdated;
    private final RequestWarnings warnings;
    private final AccessControl access;
    private final NativeDecoder decoder;
    private final Lane changes;
    private final Lane aborts;
    private final Lane statusReads;

    public RolloutCalls(
            ConfigPermissions permissions,
            ConfigPublisher publisher,
            ConfigChecks checks,
            FirstSealedValues firstSealed,
            Rollouts rollouts,
            OutdatedClients outdated,
            Observer observer,
            AccessControl access,
            NativeDecoder decoder,
            Workers workers) {
        this.permissions = permissions;
        this.publisher = publisher;
        this.checks = checks;
        this.firstSealed = firstSealed;
        this.rollouts = rollouts;
        this.outdated = outdated;
        this.warnings = new RequestWarnings(observer);
        this.access = access;
        this.decoder = decoder;
        this.changes = workers.open(CHANGES);
        this.aborts = workers.open(ABORTS);
        this.statusReads = workers.open(STATUS);
    }

    public void addTo(UnaryMethods methods) {
        methods.later(ConfigGrpc.getStartRolloutMethod(), this::start);
        methods.later(ConfigGrpc.getGetRolloutMethod(), this::get);
        methods.waiting(ConfigGrpc.getListRolloutsMethod(), statusReads, this::list);
        methods.later(ConfigGrpc.getEndRolloutMethod(), this::end);
        methods.waiting(
                ConfigGrpc.getPauseRolloutMethod(),
                changes,
                (request, caller) -> change(caller, request.getKey(), "Config.PauseRollout", rollouts::pause));
        methods.waiting(
                ConfigGrpc.getResumeRolloutMethod(),
                changes,
                (request, caller) -> change(
                        caller, request.getKey(), "Config.ResumeRollout", (operator, key) -> rollouts.resume(key)));
        methods.waiting(ConfigGrpc.getExcludeFromRolloutMethod(), changes, this::exclude);
    }

    private Rollout exclude(ExcludeFromRolloutRequest request, Caller caller) {
        List<Sentence> found = new ArrayList<>();
        Rollout changed = change(caller, request.getKey(), "Config.ExcludeFromRollout", (operator, key) -> {
            Exclusion exclusion = exclusion(request.getExclusion());
            found.addAll(warnings.of(key, "", List.of(exclusion), visibleTo(caller, key)));
            return rollouts.exclude(key, exclusion);
        });
        return withWarnings(changed.toBuilder(), found);
    }

    private CompletableFuture<Rollout> get(GetRolloutRequest request, Caller caller) {
        ConfigKey key = authorize(caller, request.getKey(), "Config.GetRollout");
        return statusReads
                .submit(
                        caller.budgetName(),
                        () -> encoder(caller, rollouts.status(key)).details())
                .thenCompose(
                        rollout -> request.getOutdatedClients() && rollout.getState() != Rollout.State.STATE_RUNNING
                                ? outdated.afterRollout(caller, key).thenApply(rollout::setOutdatedClients)
                                : CompletableFuture.completedFuture(rollout))
                .thenApply(Rollout.Builder::build);
    }

    private CompletableFuture<Rollout> end(EndRolloutRequest request, Caller caller) {
        String action = "Config.EndRollout";
        return request.getFinish()
                ? changes.submit(caller.budgetName(), () -> change(caller, request.getKey(), action, rollouts::promote))
                : aborts.submit(caller.budgetName(), () -> change(caller, request.getKey(), action, rollouts::abort));
    }

    private CompletableFuture<Rollout> start(StartRolloutRequest request, Caller caller) {
        PublishConfigRequest given = request.getPublish();
        ConfigKey key = decoder.configKey(given.getKey());
        Permit permit = permissions.authorizeOperation(caller, key, "Config.StartRollout");
        if (!given.getGray().isEmpty() || given.hasRule() || given.hasPromotedGray() || given.getCheckOnly()) {
            throw RegistryException.invalid(
                    "publish", "a field that rollouts do not support", "no gray, rule, promoted_gray or check_only");
        }
        if (request.getExclusionsCount() > MAX_EXCLUSIONS) {
            throw RegistryException.invalid("exclusions", request.getExclusionsCount(), "at most " + MAX_EXCLUSIONS);
        }
        List<Exclusion> exclusions = request.getExclusionsList().stream()
                .map(this::exclusion)
                .distinct()
                .toList();
        Steps steps = Steps.of(request.getSteps());
        Criteria criteria = criteria(request, steps);
        ConfigChange change = publisher.change(caller, ConfigRules.message(given.getMessage()));
        long requestKey = NativeDecoder.requestKey(given.getRequestKey(), key.toString());
        return checks.accept(caller, key, given).thenCompose(accepted -> {
            var publish = new ConfigCommand.Publish(
                    key, "", null, accepted.content(), accepted.attributes(), accepted.condition(), change);
            Supplier<Rollout> start = () -> {
                List<Sentence> found = warnings.of(key, criteria.failIf(), exclusions, visibleTo(caller, key));
                RolloutStatus started = rollouts.start(permit, publish, steps, criteria, exclusions, requestKey);
                return withWarnings(encoder(caller, started).details().setCheck(accepted.check()), found);
            };
            return firstSealed
                    .check(caller, given, publish)
                    .thenApplyAsync(passed -> start.get(), changes.of(caller.budgetName()));
        });
    }

    private static Rollout withWarnings(Rollout.Builder rollout, List<Sentence> found) {
        return rollout.addAllWarnings(Sentences.texts(found))
                .addAllCodedWarnings(Sentences.encodeAll(found))
                .build();
    }

    private Criteria criteria(StartRolloutRequest request, Steps steps) {
        long deadlineMs = request.getDeadlineMs();
        if (deadlineMs != 0 && steps.all().stream().anyMatch(step -> step.timeMs() >= deadlineMs)) {
            throw RegistryException.invalid("deadline_ms", deadlineMs, RolloutText.VALID_DEADLINE.of(steps.text()));
        }
        String query = NativeDecoder.label("fail_if", request.getFailIf(), MAX_QUERY_LENGTH);
        if (Query.comparesAsString(query)) {
            throw RegistryException.invalid("fail_if", query, RolloutText.VALID_PLACEHOLDER.of());
        }
        return new Criteria(query, deadlineMs, request.getRequireStart());
    }

    private ListRolloutsResponse list(ListRolloutsRequest request, Caller caller) {
        Predicate<ConfigKey> wanted = permissions.readable(caller).and(key -> mayOperate(caller, key.namespace(), key));
        if (!request.getNamespace().isEmpty()) {
            String namespace = decoder.limits().namespace(request.getNamespace());
            permissions.authorizeSome(caller, Role.OPERATE, namespace, "Config.ListRollouts");
            wanted = wanted.and(key -> key.namespace().equals(namespace));
        }
        if (request.hasAfter()) {
            ConfigKey after = decoder.configKey(request.getAfter());
            wanted = wanted.and(key -> key.compareTo(after) > 0);
        }
        List<RolloutStatus> found = request.getIncludeEnded() ? rollouts.list(wanted) : running(wanted);
        ListRolloutsResponse.Builder response = ListRolloutsResponse.newBuilder()
                .setMore(found.size() > PAGE_SIZE)
                .setSupportsCriteria(true)
                .setSupportsApplications(true);
        found.stream()
                .limit(PAGE_SIZE)
                .forEach(each -> response.addRollouts(encoder(caller, each).summary()));
        return response.build();
    }

    private List<RolloutStatus> running(Predicate<ConfigKey> wanted) {
        return rollouts.running().stream()
                .filter(each -> wanted.test(each.key()))
                .toList();
    }

    private Rollout change(
            Caller caller,
            io.roster.proto.v1.ConfigKey given,
            String action,
            BiFunction<Caller, ConfigKey, RolloutStatus> operation) {
        ConfigKey key = authorize(caller, given, action);
        RolloutStatus changed;
        try {
            changed = operation.apply(caller, key);
        } catch (RuntimeException failure) {
            access.auditOperation(caller, action, key.toString(), AuditLog.outcome(failure));
            throw failure;
        }
        Outcome end = changed.rollout().outcome();
        access.audit()
                .operated(
                        caller,
                        action,
                        key.toString(),
                        end == null ? List.of() : List.of(end.kind().name().toLowerCase(Locale.ROOT)),
                        "OK");
        return encoder(caller, changed).details().build();
    }

    private ConfigKey authorize(Caller caller, io.roster.proto.v1.ConfigKey given, String action) {
        ConfigKey key = decoder.configKey(given);
        permissions.authorize(caller, Role.OPERATE, key, action);
        return key;
    }

    private RolloutEncoder encoder(Caller caller, RolloutStatus status) {
        return new RolloutEncoder(status, namespace -> mayOperate(caller, namespace, status.key()));
    }

    private Predicate<ListenerIdentity> visibleTo(Caller caller, ConfigKey key) {
        return client -> mayOperate(caller, client.namespace(), key);
    }

    private boolean mayOperate(Caller caller, String namespace, ConfigKey key) {
        return permissions.may(caller, Role.OPERATE, key.in(namespace));
    }

    private Exclusion exclusion(RolloutExclusion given) {
        if (!given.getApp().isEmpty()) {
            return new Exclusion(
                    Exclusion.Kind.APP, NativeDecoder.label("exclusion.app", given.getApp(), MAX_NAME_LENGTH));
        }
        if (!given.getUser().isEmpty()) {
            return new Exclusion(
                    Exclusion.Kind.USER, NativeDecoder.label("exclusion.user", given.getUser(), MAX_NAME_LENGTH));
        }
        if (!CLIENT_ID.matcher(given.getClient()).matches()) {
            throw RegistryException.invalid(
                    "exclusion", given.getClient(), "a client ID of 16 hexadecimal digits, user:NAME or app:NAME");
        }
        return new Exclusion(Exclusion.Kind.CLIENT, given.getClient());
    }
}
