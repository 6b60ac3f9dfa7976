// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Makes the configurations of an owner equal to its files, in one command. It is a call of its own, since an older
 * server would ignore new fields of an import. Thread: any that may work for long.
 */
public final class ConfigApply {

    /** In characters. */
    public static final int MAX_OWNER = 256;

    private static final String ACTION = "Config.Apply";

    /** Of the files, and of the configurations without one. They make one entry of the Raft log. */
    private static final int MAX_CONFIGS = 10_000;

    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final ConfigPublisher publisher;
    private final ConfigChecks checks;
    private final FirstSealedValues firstSealed;
    private final ListenerSearch listeners;
    private final NativeDecoder decoder;
    private final ImportQueue imports;

    public ConfigApply(
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            ConfigPublisher publisher,
            ConfigChecks checks,
            FirstSealedValues firstSealed,
            ListenerSearch listeners,
            NativeDecoder decoder,
            ImportQueue imports) {
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.publisher = publisher;
        this.checks = checks;
        this.firstSealed = firstSealed;
        this.listeners = listeners;
        this.decoder = decoder;
        this.imports = imports;
    }

    public void addTo(UnaryMethods methods) {
        methods.later(
                ConfigGrpc.getApplyMethod(),
                (request, caller) -> imports.run(caller, request.getSerializedSize(), () -> apply(request, caller)));
    }

    private CompletableFuture<ApplyConfigsResponse> apply(ApplyConfigsRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        Role role = request.getCheckOnly() ? Role.READ : Role.WRITE;
        permissions.authorizeSome(caller, role, namespace, ACTION);
        Predicate<ConfigKey> readable = permissions.readable(caller);
        checkOwner(request.getOwner());
        ApplyPlan plan = new ApplyPlan(
                store,
                contentReads,
                checks,
                request,
                publisher.change(caller, ConfigRules.message(request.getMessage())));
        Map<ConfigKey, byte[]> files = files(caller, role, namespace, request.getFilesList());
        ApplyConfigsResponse.Builder response = ApplyConfigsResponse.newBuilder()
                .setOwner(request.getOwner())
                .setWithRollouts(request.getWithRollouts())
                .addAllWarnings(Sentences.texts(checks.namespaceWarnings(caller, namespace)));
        List<ConfigEntry> owned = store.configs().ofNamespace(namespace).stream()
                .filter(plan::owns)
                .toList();
        List<ConfigEntry> visible =
                owned.stream().filter(entry -> readable.test(entry.key())).toList();
        if (visible.size() < owned.size()) {
            response.addWarnings("the owner also has configurations that you may not read; they are never pruned");
        }
        List<ConfigEntry> orphans = orphans(visible, files.keySet(), request.getPrune());
        if (request.getPrune()) {
            orphans.forEach(entry -> permissions.authorize(caller, role, entry.key(), ACTION));
        }
        // One budget for all files, and a step for each.
        Work.execute(() -> files.forEach((key, content) -> Work.execute(() -> plan.addFile(key, content))));
        orphans.forEach(plan::addOrphan);
        if (!request.getWithRollouts()) {
            return finish(caller, namespace, request, plan, response);
        }
        return listeners
                .find(plan.changedKeys())
                .thenCompose(found -> imports.run(caller, request.getSerializedSize(), () -> {
                    plan.addListeners(found);
                    return finish(caller, namespace, request, plan, response);
                }));
    }

    private CompletableFuture<ApplyConfigsResponse> finish(
            Caller caller,
            String namespace,
            ApplyConfigsRequest request,
            ApplyPlan plan,
            ApplyConfigsResponse.Builder response) {
        response.addAllConfigs(plan.effects()).setRejected(plan.hasConflict());
        if (plan.hasConflict()) {
            return CompletableFuture.completedFuture(response.build());
        }
        List<ConfigCommand> checked = request.getForce() ? List.of() : plan.commands();
        if (request.getCheckOnly()) {
            store.configs().checkQuotas(plan.commands());
            return publisher
                    .dryRun(caller, new ConfigCommand.Batch(plan.commands()))
                    .thenCompose(accepted -> firstSealed.check(caller, checked))
                    .thenApply(passed -> response.build());
        }
        List<ConfigKey> toRollOut = plan.keysToRollOut();
        toRollOut.forEach(key -> permissions.authorize(caller, Role.OPERATE, key, ACTION));
        List<ConfigCommand> commands = toRollOut.isEmpty() ? plan.commands() : plan.claims();
        if (commands.isEmpty()) {
            return CompletableFuture.completedFuture(response.build());
        }
        boolean makesRevision = !commands.stream().allMatch(ConfigCommand.Own.class::isInstance);
        return firstSealed
                .check(caller, checked)
                .thenCompose(passed -> publisher.executeAll(caller, namespace, ACTION, commands))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(failure)))
                .thenApply(revision ->
                        response.setRevision(makesRevision ? revision : 0).build());
    }

    /** The caller has named no revision: the plan expects those that it has compared. */
    private static Throwable explained(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException lost && lost.code() == RegistryException.Code.ABORTED
                ? RegistryException.aborted("nothing was applied: another apply or change happened at the same time ("
                        + lost.text() + "). Repeat the apply, which compares the files again")
                : failure;
    }

    private static void checkOwner(String owner) {
        if (owner.length() > MAX_OWNER || owner.isBlank()) {
            throw RegistryException.invalid(
                    "owner", ErrorText.CHARACTERS.of(owner.length()), "1 to " + MAX_OWNER + ", not blank");
        }
    }

    private Map<ConfigKey, byte[]> files(Caller caller, Role role, String namespace, List<ConfigFile> given) {
        if (given.isEmpty() || given.size() > MAX_CONFIGS) {
            throw RegistryException.invalid("files", given.size(), ErrorText.RANGE.of(1, MAX_CONFIGS));
        }
        Map<ConfigKey, byte[]> files = new TreeMap<>();
        long bytes = 0;
        for (ConfigFile file : given) {
            String field = "files[" + files.size() + ']';
            String group = file.getGroup().isEmpty() ? ServiceName.DEFAULT_GROUP : file.getGroup();
            ConfigKey key = NativeDecoder.within(field, () -> ConfigRules.key(namespace, group, file.getDataId()));
            permissions.authorize(caller, role, key, ACTION);
            byte[] content = NativeDecoder.within(field, () -> ConfigRules.content(file.getContent()));
            bytes += content.length;
            if (bytes > ConfigRules.MAX_CONTENT_BYTES) {
                throw RegistryException.invalid(
                        "files", "too large", "at most " + ConfigRules.MAX_CONTENT_BYTES + " bytes together");
            }
            if (files.put(key, content) != null) {
                throw RegistryException.invalid("files", key + " twice", "each of them once");
            }
        }
        return files;
    }

    /** The owner's configurations that have no file. */
    private static List<ConfigEntry> orphans(List<ConfigEntry> owned, Set<ConfigKey> files, boolean prunes) {
        List<ConfigEntry> orphans =
                owned.stream().filter(entry -> !files.contains(entry.key())).toList();
        if (orphans.size() > MAX_CONFIGS) {
            throw RegistryException.exhausted("configurations without a file", MAX_CONFIGS, "use another owner");
        }
        if (prunes && orphans.size() == owned.size() && owned.stream().anyMatch(entry -> entry.current() != null)) {
            throw RegistryException.precondition("pruning would delete all configurations of the owner; if this is the"
                    + " right directory, apply it without pruning first");
        }
        return orphans;
    }
}
