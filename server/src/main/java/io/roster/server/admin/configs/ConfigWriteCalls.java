// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DeleteConfigResponse;
import io.roster.proto.v1.PromotedGray;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The calls of the Config service that change one configuration. Thread: any. */
public record ConfigWriteCalls(
        ConfigPermissions permissions,
        ConfigPublisher publisher,
        ConfigChecks checks,
        FirstSealedValues firstSealed,
        NativeDecoder decoder) {

    private static final String PUBLISH = "Config.Publish";

    public void addTo(UnaryMethods methods) {
        methods.later(ConfigGrpc.getPublishMethod(), this::publish);
        methods.later(ConfigGrpc.getDeleteMethod(), this::delete);
        methods.later(ConfigGrpc.getRollbackMethod(), this::rollBack);
    }

    private CompletableFuture<PublishConfigResponse> publish(PublishConfigRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        Permit permit = permissions.authorizeWrite(caller, key, PUBLISH);
        if (request.getGray().isEmpty() && request.hasRule()) {
            throw RegistryException.invalid("gray", "", ErrorText.GRAY_NAME.of());
        }
        GrayRule rule = request.getGray().isEmpty() ? null : ConfigDecoder.rule(request.getGray(), request.getRule());
        ConfigChange change = change(caller, request.getMessage());
        ConfigCommand endOfGray = request.hasPromotedGray() ? endOfGray(key, request, change) : null;
        return checks.accept(caller, key, request).thenCompose(accepted -> {
            PublishConfigResponse.Builder response =
                    PublishConfigResponse.newBuilder().setCheck(accepted.check());

            ConfigCommand.Publish command = new ConfigCommand.Publish(
                    key,
                    request.getGray(),
                    rule,
                    accepted.content(),
                    accepted.attributes(),
                    accepted.condition(),
                    change);
            CompletableFuture<?> checked = firstSealed.check(caller, request, command);
            if (request.getCheckOnly()) {
                response.setMd5(ContentDigest.of(accepted.content()).md5Text());
                return checked.thenCompose(passed -> publisher.dryRun(caller, command))
                        .thenApply(done -> response.build());
            }
            // The publish comes last, so that the response has its revision.
            ConfigCommand whole = endOfGray == null ? command : new ConfigCommand.Batch(List.of(endOfGray, command));
            return checked.thenCompose(passed -> execute(permit, whole, request.getRequestKey()))
                    .thenApply(revision -> response.setRevision(revision).build());
        });
    }

    private static ConfigCommand endOfGray(ConfigKey key, PublishConfigRequest request, ConfigChange change) {
        PromotedGray gray = request.getPromotedGray();
        if (gray.getName().isEmpty()
                || gray.getRevision() == 0
                || !request.getGray().isEmpty()) {
            throw RegistryException.invalid(
                    "promoted_gray", gray.getName(), "a name and a revision, in a request without gray");
        }
        return new ConfigCommand.Remove(
                key, ConfigRules.removedGray(gray.getName()), condition(gray.getRevision()), change);
    }

    private CompletableFuture<DeleteConfigResponse> delete(DeleteConfigRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        Long expected = request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null;
        ConfigCommand command = new ConfigCommand.Remove(
                key,
                ConfigRules.removedGray(request.getGray()),
                condition(expected),
                change(caller, request.getMessage()));
        return execute(permissions.authorizeWrite(caller, key, "Config.Delete"), command, request.getRequestKey())
                .thenApply(revision ->
                        DeleteConfigResponse.newBuilder().setRevision(revision).build());
    }

    private CompletableFuture<PublishConfigResponse> rollBack(RollbackConfigRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        Long expected = request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null;
        ConfigCommand.Rollback command = new ConfigCommand.Rollback(
                key, request.getToRevision(), condition(expected), change(caller, request.getMessage()));
        Permit permit = permissions.authorizeWrite(caller, key, "Config.Rollback");
        CompletableFuture<?> checked =
                request.getStrict() ? firstSealed.check(caller, command) : CompletableFuture.completedFuture(true);
        return checked.thenCompose(passed -> execute(permit, command, request.getRequestKey()))
                .thenApply(ConfigWriteCalls::published);
    }

    /** Returns the revision of the change. */
    private CompletableFuture<Long> execute(Permit permit, ConfigCommand command, long requestKey) {
        return publisher.execute(
                permit,
                command,
                NativeDecoder.requestKey(requestKey, permit.key().toString()));
    }

    private static PublishConfigResponse published(long revision) {
        return PublishConfigResponse.newBuilder().setRevision(revision).build();
    }

    private static ConfigCommand.Condition condition(@Nullable Long revision) {
        return new ConfigCommand.Condition(revision, null);
    }

    private ConfigChange change(Caller caller, String message) {
        return publisher.change(caller, ConfigRules.message(message));
    }
}
