// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ContentCheck;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.admin.api.Sentences;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.format.AttributeFields;
import io.roster.server.text.ConfigText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Suggestion;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the {@link ConfigCheck} for requests that are authorized already. Thread: any; no method blocks. */
public final class ConfigChecks {

    private static final AttributeFields ATTRIBUTES = new AttributeFields(PublishConfigRequest.getDescriptor());

    /** Many deployments may publish at once. The bytes below are the tighter bound. */
    private static final Purpose SYNTAX = new Purpose("config-syntax", "contents that wait for a check", 1, 10_000);

    /** The most bytes that wait. Each request is in memory with its text and its bytes until the check is done. */
    private static final long MAX_WAITING_BYTES = Math.max(
            (long) (ConfigRules.MAX_CONTENT_BYTES / Budget.MOST) + 1,
            Math.min(100 << 20, Runtime.getRuntime().maxMemory() / 16));

    private final ConfigStore store;
    private final Function<Caller, List<String>> namespaces;
    private final Lane parser;
    private final Budget waitingBytes = new Budget(
            "bytes that wait for a check", MAX_WAITING_BYTES, Budget.MOST, ErrorText.TRY_LATER_OR_UNCHECKED.of());

    /** An accepted content, the attributes and the condition to store it with, and the check for the response. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Accepted(
            byte[] content, ConfigAttributes.Patch attributes, ConfigCommand.Condition condition, ContentCheck check) {}

    /** @param namespaces the ids of the namespaces that a caller may see */
    public ConfigChecks(ConfigStore store, Function<Caller, List<String>> namespaces, Workers workers) {
        this.store = store;
        this.namespaces = namespaces;
        this.parser = workers.open(SYNTAX);
    }

    /** Decodes and checks the content and the attributes of a request. Throws, or fails with, its rejection. */
    public CompletableFuture<Accepted> accept(Caller caller, ConfigKey key, PublishConfigRequest request) {
        byte[] content = ConfigRules.content(request.getContent());
        ConfigAttributes.Patch attributes = ConfigRules.attributes(ATTRIBUTES.patch(request));
        ConfigCheck check = new ConfigCheck(
                key.dataId(), content, attributes, stable(key), ConfigCheck.Source.AUTHOR, request.getStrict());
        List<Sentence> warnings = namespaceWarnings(caller, key.namespace());
        CompletableFuture<ConfigCheck.Result> checked = request.getForce() && !request.getCheckOnly()
                ? CompletableFuture.completedFuture(check.skip())
                : run(caller.budgetName(), check, content.length);
        return checked.thenCompose(result -> {
            ConfigAttributes.Patch stored =
                    result.orReject("content", key.dataId()).attributes();
            ContentCheck found = message(result)
                    .addAllWarnings(Sentences.texts(warnings))
                    .addAllCodedWarnings(Sentences.encodeAll(warnings))
                    .build();
            return ExpectedRevisions.condition(store, key, request)
                    .thenApply(condition -> new Accepted(content, stored, condition, found));
        });
    }

    /** The check of a file of an apply, which keeps the inherited type. The caller runs it, as for {@link #ofFile}. */
    ConfigCheck ofApplied(ConfigKey key, byte[] content) {
        return new ConfigCheck(
                key.dataId(), content, ConfigAttributes.Patch.NONE, stable(key), ConfigCheck.Source.FILE, true);
    }

    /** The check of an imported file. The caller runs it, on a thread that may work for long. */
    public ConfigCheck ofFile(
            ConfigKey key,
            byte[] content,
            ConfigAttributes.Patch attributes,
            ConfigCheck.Source source,
            boolean isStrict) {
        return new ConfigCheck(key.dataId(), content, attributes, current(key), source, isStrict);
    }

    /** A warning if a namespace does not exist yet, with the likely name. */
    public List<Sentence> namespaceWarnings(Caller caller, String namespace) {
        if (store.configs().count(namespace, "") > 0) {
            return List.of();
        }
        List<String> known = namespaces.apply(caller);
        return known.contains(namespace)
                ? List.of()
                : List.of(ConfigText.UNKNOWN_NAMESPACE.of(namespace, Suggestion.of(namespace, known)));
    }

    /** A result as the API returns it. */
    public static ContentCheck.Builder message(ConfigCheck.Result result) {
        return ContentCheck.newBuilder()
                .setCheckedAs(result.checkedAs())
                .addAllWarnings(Sentences.texts(result.warnings()))
                .addAllCodedWarnings(Sentences.encodeAll(result.warnings()));
    }

    private @Nullable ConfigVersion stable(ConfigKey key) {
        ConfigEntry entry = store.configs().findOrInherit(key);
        return entry == null ? null : entry.current();
    }

    private @Nullable ConfigVersion current(ConfigKey key) {
        ConfigEntry entry = store.configs().find(key);
        return entry == null ? null : entry.current();
    }

    private CompletableFuture<ConfigCheck.Result> run(String account, ConfigCheck check, int bytes) {
        if (!check.hasSyntax()) {
            return CompletableFuture.completedFuture(check.run());
        }
        Budget.Reservation held = waitingBytes.reservation(account);
        try {
            held.add(bytes);
            return CompletableFuture.supplyAsync(check::run, parser.of(account))
                    .whenComplete((result, failure) -> held.end());
        } catch (RegistryException full) {
            held.end();
            if (check.rejectsSyntaxErrors()) {
                throw full;
            }
            return CompletableFuture.completedFuture(check.skip());
        }
    }
}
