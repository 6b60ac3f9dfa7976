// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The call Config.Import. Thread: any that may work for long. */
public record ImportCall(
        ConfigStore store,
        ConfigPermissions permissions,
        ContentReads contentReads,
        ConfigPublisher publisher,
        ConfigTransfers transfers,
        ConfigChecks checks,
        FirstSealedValues firstSealed,
        NativeDecoder decoder,
        ImportQueue imports) {

    private static final String IMPORT = "Config.Import";
    private static final int MAX_SHOWN_BYTES_EACH = 100_000;
    private static final int MAX_SHOWN_BYTES = 2_000_000;

    public void addTo(UnaryMethods methods) {
        methods.later(
                ConfigGrpc.getImportMethod(),
                (request, caller) -> imports.run(caller, request.getSerializedSize(), () -> run(request, caller)));
    }

    private CompletableFuture<ImportConfigsResponse> run(ImportConfigsRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        permissions.authorizeSome(caller, Role.WRITE, namespace, IMPORT);
        ConfigTransfers.Existing existing = switch (request.getExisting()) {
            case EXISTING_CONFIGS_SKIP -> ConfigTransfers.Existing.SKIP_ALSO_DELETED;
            case EXISTING_CONFIGS_REPLACE -> ConfigTransfers.Existing.REPLACE;
            default -> ConfigTransfers.Existing.REFUSE;
        };
        ConfigChange change = publisher.change(caller, ConfigRules.message(request.getMessage()));
        Predicate<ConfigKey> readable = permissions.readable(caller);
        ConfigArchive.Content content = ConfigArchive.read(
                request.getArchive().toByteArray(),
                new ConfigArchive.Target(namespace, request.getGroup(), request.getSourceNamespace()),
                (group, dataId) -> exists(new ConfigKey(namespace, group, dataId), readable));
        if (!content.conflict().isEmpty() && request.getStrict() && !request.getForce()) {
            throw RegistryException.invalidText(
                    "archive",
                    ConfigText.NOT_PUBLISHED.of("archive", content.conflict(), ConfigText.FIX_OR_FORCE.of()));
        }
        if (content.items().isEmpty()) {
            throw content.rejection(ConfigText.CORRECT_THEM.of());
        }
        boolean showsUnusable = request.getCheckOnly() && request.getListUnusable();
        if (!content.unusable().isEmpty() && !request.getForce() && !showsUnusable) {
            throw content.rejection(ConfigText.CORRECT_OR_FORCE.of());
        }
        ConfigTransfers.Plan plan = transfers.plan(caller, namespace, content.items(), existing, change, IMPORT);
        String fingerprint = fingerprint(plan);
        if (!request.getExpectedPlan().isEmpty() && !request.getExpectedPlan().equals(fingerprint)) {
            throw RegistryException.aborted(
                    "nothing was imported, because configurations have changed since the dry run. Repeat the dry run");
        }
        List<Sentence> warnings = Streams.concat(
                        Stream.of(content.conflict()).filter(conflict -> !conflict.isEmpty()),
                        content.warnings().stream(),
                        checks.namespaceWarnings(caller, namespace).stream())
                .toList();
        ImportConfigsResponse.Builder response = ImportConfigsResponse.newBuilder()
                .setRefused(plan.isRefused())
                .addAllWarnings(Sentences.texts(warnings))
                .addAllCodedWarnings(Sentences.encodeAll(warnings));
        content.leftOut().forEach(each -> response.addLeftOut(each.toString()));
        // One budget for all checks, and a step for each.
        Work.execute(() -> Streams.forEachPair(
                content.items().stream(),
                plan.effects().stream(),
                (item, planned) ->
                        Work.execute(() -> response.addConfigs(checked(request, content.source(), item, planned)))));
        for (ConfigArchive.Unusable each : content.unusable()) {
            if (request.getForce()) {
                response.addLeftOut(each.toString());
            } else {
                response.addConfigs(rejected(namespace, each));
            }
        }
        if (request.getCheckOnly() && request.getStrict() && !plan.isRefused()) {
            store.configs().checkQuotas(plan.commands());
        }
        List<ConfigCommand> checked =
                request.getStrict() && !request.getForce() && !plan.isRefused() ? plan.commands() : List.of();
        if (request.getCheckOnly()) {
            if (showsUnusable && !request.getHideContents()) {
                addDifferingContents(content.items(), response);
            }
            return publisher
                    .dryRun(caller, new ConfigCommand.Batch(plan.commands()))
                    .thenCompose(accepted -> firstSealed.problems(caller, checked))
                    .exceptionallyCompose(failure -> showsUnusable
                            ? markRejected(caller, plan, response, failure)
                            : CompletableFuture.failedFuture(failure))
                    .thenApply(problems -> withProblems(response, problems)
                            .setPlan(fingerprint)
                            .build());
        }
        return firstSealed
                .check(caller, checked)
                .thenCompose(passed -> transfers.publish(caller, namespace, plan, IMPORT))
                .thenApply(done -> response.setRevision(done.revision()).build());
    }

    /** For the diff of a preview. The response has one entry for each item, in their order. */
    private static void addDifferingContents(List<ConfigArchive.Item> items, ImportConfigsResponse.Builder response) {
        int left = MAX_SHOWN_BYTES;
        for (int i = 0; i < items.size(); i++) {
            ImportedConfig.Builder config = response.getConfigsBuilder(i);
            byte[] content = items.get(i).content();
            boolean differs = config.getEffect() == ImportedConfig.Effect.EFFECT_REPLACED
                    || (config.getEffect() == ImportedConfig.Effect.EFFECT_SKIPPED && !config.getDeleted());
            if (differs && content.length <= Math.min(left, MAX_SHOWN_BYTES_EACH)) {
                config.setContent(new String(content, StandardCharsets.UTF_8));
                left -= content.length;
            }
        }
    }

    /** Finds the sealed values that have failed a dry run. Fails as that did if the cause is another one. */
    private CompletableFuture<Map<io.roster.proto.v1.ConfigKey, Sentence>> markRejected(
            Caller caller, ConfigTransfers.Plan plan, ImportConfigsResponse.Builder response, Throwable failure) {
        Map<io.roster.proto.v1.ConfigKey, Sentence> rejections = new ConcurrentHashMap<>();
        // One after the other, because only a few contents may wait for a check.
        CompletableFuture<?> all = CompletableFuture.completedFuture(true);
        for (ConfigCommand.Publish each : Iterables.filter(plan.commands(), ConfigCommand.Publish.class)) {
            if (SecretChecks.hasSealedValue(each.content())) {
                all = all.thenCompose(done -> publisher
                        .dryRun(caller, new ConfigCommand.Batch(List.of(each)))
                        .handle((accepted, own) -> {
                            if (own != null && Futures.cause(own) instanceof RegistryException rejection) {
                                rejections.put(ConfigEncoder.key(each.key()), Sentences.of(rejection));
                            }
                            return true;
                        }));
            }
        }
        return all.thenCompose(done -> {
            for (ImportedConfig.Builder config : response.getConfigsBuilderList()) {
                Sentence problem = rejections.get(config.getKey());
                if (problem != null) {
                    config.setRejected(true).setProblem(problem.text()).setCodedProblem(Sentences.encode(problem));
                }
            }
            return rejections.isEmpty()
                    ? CompletableFuture.failedFuture(failure)
                    : CompletableFuture.completedFuture(Map.of());
        });
    }

    private static ImportConfigsResponse.Builder withProblems(
            ImportConfigsResponse.Builder response, Map<io.roster.proto.v1.ConfigKey, Sentence> problems) {
        for (ImportedConfig.Builder config : response.getConfigsBuilderList()) {
            Sentence problem = problems.get(config.getKey());
            if (problem != null && config.getProblem().isEmpty()) {
                config.setProblem(problem.text()).setCodedProblem(Sentences.encode(problem));
            }
        }
        return response;
    }

    private static ImportedConfig rejected(String namespace, ConfigArchive.Unusable entry) {
        Sentence problem = ConfigText.FORCE_LEAVES_OUT.of(entry.problem());
        return ImportedConfig.newBuilder()
                .setKey(ConfigEncoder.key(new ConfigKey(namespace, entry.group(), entry.dataId())))
                .setProblem(problem.text())
                .setCodedProblem(Sentences.encode(problem))
                .build();
    }

    private boolean exists(ConfigKey key, Predicate<ConfigKey> readable) {
        ConfigEntry entry = store.configs().find(key);
        return entry != null && entry.current() != null && readable.test(key);
    }

    /** Equal on all members. If this one is behind, the conditions of the commands reject the import. */
    private String fingerprint(ConfigTransfers.Plan plan) {
        Hasher hash = Hashing.sha256().newHasher();
        for (ConfigTransfers.Imported each : plan.effects()) {
            hash.putUnencodedChars(each.key() + " " + each.effect()).putLong(supersededRollout(each));
        }
        for (ConfigCommand.Publish each : Iterables.filter(plan.commands(), ConfigCommand.Publish.class)) {
            hash.putLong(Objects.requireNonNull(each.condition().revision()));
        }
        return hash.hash().toString();
    }

    /** The revision of the rollout that the import ends, or 0. */
    private long supersededRollout(ConfigTransfers.Imported planned) {
        ConfigEntry entry = planned.isPublished() ? store.configs().find(planned.key()) : null;
        return entry != null && entry.isRollingOut()
                ? Objects.requireNonNull(entry.lastRollout()).revision()
                : 0;
    }

    private ImportedConfig checked(
            ImportConfigsRequest request,
            ConfigCheck.Source source,
            ConfigArchive.Item item,
            ConfigTransfers.Imported planned) {
        ConfigCheck check = switch (planned.effect()) {
            case ADDED, REPLACED ->
                checks.ofFile(planned.key(), item.content(), item.attributes(), source, request.getStrict());
            // These replace nothing and reach no application.
            case SKIPPED, STAYS_DELETED, UNCHANGED ->
                new ConfigCheck(item.dataId(), item.content(), item.attributes(), null, source, false);
        };
        ConfigCheck.Result found = request.getForce() ? check.skip() : check.run();
        ConfigCheck.Result result = request.getHideContents() ? found.withoutContent() : found;
        if (!request.getCheckOnly()) {
            result.orReject("archive", item.group() + '/' + item.dataId());
        }
        ImportedConfig.Builder imported = ImportedConfig.newBuilder()
                .setKey(ConfigEncoder.key(planned.key()))
                .setEffect(encode(planned.effect()))
                .setDeleted(planned.effect() == ConfigTransfers.Effect.STAYS_DELETED)
                .setEndsRollout(supersededRollout(planned) != 0)
                .setMd5(ContentDigest.of(item.content()).md5Text())
                .setCheck(ConfigChecks.message(result));
        if (!result.problem().isEmpty()) {
            imported.setProblem(result.problem().text()).setCodedProblem(Sentences.encode(result.problem()));
        }
        List<Sentence> warnings = new ArrayList<>(remainingGrays(planned));
        if (request.getCheckOnly() && dropsSealedValues(item, planned)) {
            warnings.add(ConfigText.SEALED_VALUES_DROPPED.of());
        }
        imported.getCheckBuilder()
                .addAllWarnings(Sentences.texts(warnings))
                .addAllCodedWarnings(Sentences.encodeAll(warnings));
        return imported.build();
    }

    private static ImportedConfig.Effect encode(ConfigTransfers.Effect effect) {
        return switch (effect) {
            case ADDED -> ImportedConfig.Effect.EFFECT_ADDED;
            case REPLACED -> ImportedConfig.Effect.EFFECT_REPLACED;
            case SKIPPED, STAYS_DELETED -> ImportedConfig.Effect.EFFECT_SKIPPED;
            case UNCHANGED -> ImportedConfig.Effect.EFFECT_UNCHANGED;
        };
    }

    /** A warning for each gray version whose clients do not get the new content. */
    private List<Sentence> remainingGrays(ConfigTransfers.Imported planned) {
        ConfigEntry entry = planned.isPublished() ? store.configs().find(planned.key()) : null;
        return entry == null
                ? List.of()
                : entry.grays().stream()
                        .map(gray -> ConfigText.GRAY_STAYS.of(gray.name()))
                        .toList();
    }

    private boolean dropsSealedValues(ConfigArchive.Item item, ConfigTransfers.Imported planned) {
        ConfigEntry entry = planned.isPublished() ? store.configs().findOrInherit(planned.key()) : null;
        if (entry == null || entry.current() == null || SecretChecks.hasSealedValue(item.content())) {
            return false;
        }
        try {
            return SecretChecks.hasSealedValue(contentReads.read(entry.current()));
        } catch (RegistryException damaged) {
            // An import must be able to replace a damaged content.
            return false;
        }
    }
}
