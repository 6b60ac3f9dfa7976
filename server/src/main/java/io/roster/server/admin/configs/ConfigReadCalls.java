// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the Config service that read one configuration. Thread: any.
 *
 * @param beforeRead completes when it is decided whether a starting client takes part in a rollout
 */
public record ConfigReadCalls(
        ConfigStore store,
        ConfigPermissions permissions,
        ContentReads contentReads,
        ListenerEndings endings,
        ConfigDelivery delivery,
        BiFunction<ConfigKey, ConfigClient, CompletableFuture<?>> beforeRead,
        Lane searches,
        NativeDecoder decoder) {

    private static final String GET = "Config.Get";

    public void addTo(UnaryMethods methods) {
        methods.later(ConfigGrpc.getGetMethod(), this::get);
        methods.later(ConfigGrpc.getHistoryMethod(), this::history);
    }

    private CompletableFuture<Configuration> get(GetConfigRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.READ, key, GET);
        boolean choosesVersion = request.getStable()
                || request.getRevision() != 0
                || !request.getGray().isEmpty();
        if (choosesVersion) {
            permissions.requireCredentials(caller, key, GET);
        }
        CompletableFuture<Configuration> config = !choosesVersion
                        && !request.getProcess().isEmpty()
                ? beforeRead
                        .apply(
                                key,
                                ConfigDecoder.client(
                                        caller, request.getClientIp(), request.getProcess(), request.getLabelsMap()))
                        .thenCompose(decided -> read(request, key, caller))
                : read(request, key, caller);
        return config.thenApply(whole -> ConfigEncoder.shownTo(caller, whole));
    }

    private CompletableFuture<Configuration> read(GetConfigRequest request, ConfigKey key, Caller caller) {
        ResolvedConfig wanted = resolve(request, key, caller);
        ConfigVersion version = wanted.version();
        if (version == null || version.isRemoval()) {
            throw RegistryException.notFound(missing(request, key));
        }
        boolean decrypts = request.getDecrypt() && delivery.decryptsFor(caller, wanted.entry());
        if (decrypts && Objects.requireNonNull(wanted.entry()).isInForce(version.revision())) {
            return delivery.readInTurn(caller, wanted, GET)
                    .thenApply(content -> ConfigEncoder.delivered(key, version, content));
        }
        CompletableFuture<Boolean> denial = request.getDecrypt() && !decrypts
                ? delivery.needsGrant(wanted)
                : CompletableFuture.completedFuture(false);
        // A caller that was revoked meanwhile has no grants, and must not get the ciphertext.
        permissions.authorize(caller, Role.READ, key, GET);
        return denial.thenCompose(isDenied -> readStored(caller, request, key, wanted, decrypts)
                .thenApply(stored ->
                        stored.toBuilder().setLacksSecretsGrant(isDenied).build()));
    }

    private CompletableFuture<Configuration> readStored(
            Caller caller, GetConfigRequest request, ConfigKey key, ResolvedConfig wanted, boolean decrypts) {
        ConfigVersion version = Objects.requireNonNull(wanted.version());
        String source = Objects.requireNonNull(wanted.entry()).key().namespace();
        return contentReads.contentInTurn(caller, version).thenApply(content -> {
            if (decrypts && SecretChecks.hasSealedValue(content)) {
                throw RegistryException.precondition("revision " + version.revision()
                        + " is not decrypted, because only versions that clients currently get can be decrypted");
            }
            Configuration stored = ConfigEncoder.version(key, version, content);
            return request.getStable() && !source.equals(key.namespace())
                    ? stored.toBuilder().setInheritedFrom(source).build()
                    : stored;
        });
    }

    private Sentence missing(GetConfigRequest request, ConfigKey key) {
        if (store.configs().find(key) != null || inherited(key) != null) {
            if (request.getRevision() != 0) {
                return ErrorText.NO_SUCH_CONTENT.of(key, request.getRevision());
            } else if (!request.getGray().isEmpty()) {
                return ErrorText.NO_SUCH_GRAY.of(key, Text.shortened(request.getGray()));
            }
        }
        return ErrorText.DOES_NOT_EXIST.of(CommonText.CONFIGURATION.of(key));
    }

    private ResolvedConfig resolve(GetConfigRequest request, ConfigKey key, Caller caller) {
        if (request.getStable()) {
            if (request.getRevision() != 0 || !request.getGray().isEmpty() || request.getDecrypt()) {
                throw RegistryException.invalid("stable", true, "no gray, revision or decrypt with it");
            }
            ConfigEntry entry = store.configs().findOrInherit(key);
            if (entry == null) {
                return ResolvedConfig.NONE;
            }
            return new ResolvedConfig(
                    entry,
                    entry.current(),
                    entry.key().equals(key) ? ResolvedConfig.Source.OWN : ResolvedConfig.Source.INHERITED);
        } else if (request.getRevision() != 0) {
            ConfigEntry ancestor = inherited(key);
            if (ancestor != null && ancestor.currentRevision() == request.getRevision()) {
                return new ResolvedConfig(ancestor, ancestor.current(), ResolvedConfig.Source.INHERITED);
            }
            ConfigEntry entry = store.configs().find(key);
            return entry == null
                    ? ResolvedConfig.NONE
                    : new ResolvedConfig(entry, entry.version(request.getRevision()), ResolvedConfig.Source.OWN);
        } else if (!request.getGray().isEmpty()) {
            return store.configs().resolveGray(key, request.getGray());
        }
        ConfigClient client =
                ConfigDecoder.client(caller, request.getClientIp(), request.getProcess(), request.getLabelsMap());
        ResolvedConfig wanted = store.configs().resolve(key, client);
        if (!client.process().isEmpty()) {
            endings.onRead(client.process(), key, client, wanted);
        }
        return wanted;
    }

    /** The entry of an ancestor namespace. Only its stable version may be shown: its history is not inherited. */
    private @Nullable ConfigEntry inherited(ConfigKey key) {
        ConfigEntry entry = store.configs().findOrInherit(key);
        return entry == null || entry.key().equals(key) ? null : entry;
    }

    private CompletableFuture<ConfigHistoryResponse> history(ConfigHistoryRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        ConfigEntry entry = permissions.find(caller, key, "Config.History");
        ConfigHistoryResponse.Builder response = ConfigHistoryResponse.newBuilder();
        if (entry != null) {
            entry.history().forEach(version -> response.addVersions(ConfigEncoder.version(key, version)));
            entry.shownGrays()
                    .forEach(gray -> response.addGrays(
                            ConfigEncoder.version(key, gray.version()).setRule(ConfigEncoder.rule(gray.rule()))));
        }
        ConfigEntry ancestor = inherited(key);
        if (ancestor != null && ancestor.current() != null) {
            response.setInherited(ConfigEncoder.version(ancestor.key(), ancestor.current()));
        } else {
            response.setOverriddenNamespace(overriddenNamespace(key));
        }
        if (!request.getFindPrevious()) {
            return CompletableFuture.completedFuture(response.build());
        }
        return searches.submit(caller.budgetName(), () -> {
            long previous = entry == null ? 0 : new PreviousVersion(contentReads).revision(entry);
            return response.setPreviousRevision(previous).build();
        });
    }

    private String overriddenNamespace(ConfigKey key) {
        List<String> sources = store.configs().lineage().withAncestors(key.namespace());
        ConfigEntry entry = sources.size() > 1 ? store.configs().findOrInherit(key.in(sources.get(1))) : null;
        return entry == null || entry.current() == null ? "" : entry.key().namespace();
    }
}
