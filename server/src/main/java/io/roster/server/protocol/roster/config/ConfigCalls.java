// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DeleteConfigResponse;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListConfigsResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.core.model.ServiceName;
import io.roster.server.operator.ConfigOperations;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The unary calls of the Config service. Thread: any. */
final class ConfigCalls {

    private static final int MAX_PAGE = 1_000;
    private static final String PUBLISH = "Config.Publish";

    private final ConfigOperations configs;
    private final NativeDecoder decoder;

    ConfigCalls(ConfigOperations configs, NativeDecoder decoder) {
        this.configs = configs;
        this.decoder = decoder;
    }

    /** Checks and decodes a key. */
    static ConfigKey key(io.roster.proto.v1.ConfigKey key, NativeDecoder decoder) {
        return UnaryReplies.within(
                "key",
                () -> ConfigRules.key(
                        decoder.limits().namespace(key.getNamespace()),
                        key.getGroup().isEmpty() ? ServiceName.DEFAULT_GROUP : key.getGroup(),
                        key.getDataId()));
    }

    void get(GetConfigRequest request, StreamObserver<Configuration> call, Caller caller) {
        ConfigKey key = key(request.getKey(), decoder);
        ConfigEntry entry = configs.find(caller, key, "Config.Get");
        ConfigVersion version = null;
        if (entry != null && request.getRevision() != 0) {
            ConfigVersion earlier = entry.version(request.getRevision());
            version = earlier == null || earlier.isRemoval() ? null : earlier;
        } else if (entry != null && request.getGray().isEmpty()) {
            version = entry.versionFor(host(caller), NativeDecoder.labels(request.getLabelsMap()));
        } else if (entry != null) {
            GrayVersion gray = entry.gray(request.getGray());
            version = gray == null ? null : gray.version();
        }
        if (version == null) {
            throw RegistryException.of(RegistryException.Code.NOT_FOUND, "configuration " + key + " does not exist");
        }
        ConfigVersion found = version;
        UnaryReplies.answerWhen(call, configs.content(found), content -> ConfigEncoder.version(key, found, content));
    }

    private static String host(Caller caller) {
        return caller.from().substring(0, Math.max(0, caller.from().lastIndexOf(':')));
    }

    void publish(PublishConfigRequest request, StreamObserver<PublishConfigResponse> call, Caller caller) {
        ConfigKey key = key(request.getKey(), decoder);
        byte[] content = ConfigRules.content(
                request.getContent().getBytes(StandardCharsets.UTF_8),
                request.getContent().isBlank());
        ConfigAttributes.Patch attributes = ConfigRules.attributes(new ConfigAttributes.Patch(
                request.hasType() ? request.getType() : null,
                request.hasApp() ? request.getApp() : null,
                request.hasTags() ? request.getTags() : null,
                request.hasDescription() ? request.getDescription() : null,
                null,
                null,
                null,
                request.getEncryptedDataKey()));
        if (request.getGray().isEmpty() && request.hasRule()) {
            throw RegistryException.invalid("gray", "", "a name for the gray version");
        }
        ConfigCommand.Publish command = new ConfigCommand.Publish(
                key,
                request.getGray(),
                request.getGray().isEmpty() ? null : rule(request),
                content,
                attributes,
                condition(request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null),
                change(caller, request.getMessage()));
        configs.authorize(caller, Role.WRITE, key, PUBLISH);
        if (request.getForce() && !request.getCheckOnly()) {
            publish(caller, command, request, call);
            return;
        }
        var unused = configs.syntaxProblem(type(key, request), request.getContent())
                .whenComplete((problem, failure) -> UnaryReplies.guard(call, () -> {
                    if (failure != null) {
                        throw new CompletionException(failure);
                    } else if (!problem.isEmpty()) {
                        throw RegistryException.invalid(
                                "content", problem, "the syntax of its type, or force to publish it nevertheless");
                    } else if (request.getCheckOnly()) {
                        UnaryReplies.answer(call, PublishConfigResponse.getDefaultInstance());
                    } else {
                        publish(caller, command, request, call);
                    }
                }));
    }

    /** The type that the configuration will have. */
    private String type(ConfigKey key, PublishConfigRequest request) {
        if (request.hasType()) {
            return request.getType();
        }
        ConfigEntry entry = configs.all().find(key);
        ConfigVersion current = entry == null ? null : entry.current();
        return current == null ? "" : current.attributes().type();
    }

    private void publish(
            Caller caller,
            ConfigCommand.Publish command,
            PublishConfigRequest request,
            StreamObserver<PublishConfigResponse> call) {
        configs.execute(
                caller,
                command.key(),
                PUBLISH,
                command,
                Ack.keyed(
                        NativeDecoder.requestKey(
                                request.getRequestKey(), command.key().toString()),
                        UnaryReplies.answering(
                                call,
                                outcome -> PublishConfigResponse.newBuilder()
                                        .setRevision(outcome.revision())
                                        .build())));
    }

    private static GrayRule rule(PublishConfigRequest request) {
        io.roster.proto.v1.GrayRule rule = request.getRule();
        GrayRule decoded = switch (rule.getClientsCase()) {
            case ADDRESSES -> new GrayRule(GrayRule.Kind.ADDRESS, rule.getAddresses(), rule.getPriority());
            case TAG -> new GrayRule(GrayRule.Kind.TAG, rule.getTag(), rule.getPriority());
            case LABEL -> new GrayRule(GrayRule.Kind.LABEL, rule.getLabel(), rule.getPriority());
            case PERCENT ->
                new GrayRule(GrayRule.Kind.PERCENT, Integer.toString(rule.getPercent()), rule.getPriority());
            case CLIENTS_NOT_SET -> throw RegistryException.invalid("rule", "none", "addresses, tag, label or percent");
        };
        return ConfigRules.gray(request.getGray(), decoded);
    }

    private static ConfigCommand.Condition condition(@Nullable Long revision) {
        return new ConfigCommand.Condition(revision, null);
    }

    private ConfigChange change(Caller caller, String message) {
        return configs.change(caller, ConfigRules.message(message));
    }

    void delete(DeleteConfigRequest request, StreamObserver<DeleteConfigResponse> call, Caller caller) {
        ConfigKey key = key(request.getKey(), decoder);
        configs.execute(
                caller,
                key,
                "Config.Delete",
                new ConfigCommand.Remove(
                        key,
                        request.getGray(),
                        condition(request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null),
                        change(caller, request.getMessage())),
                Ack.keyed(
                        NativeDecoder.requestKey(request.getRequestKey(), key.toString()),
                        UnaryReplies.answering(
                                call,
                                outcome -> DeleteConfigResponse.newBuilder()
                                        .setRevision(outcome.revision())
                                        .build())));
    }

    void rollBack(RollbackConfigRequest request, StreamObserver<PublishConfigResponse> call, Caller caller) {
        ConfigKey key = key(request.getKey(), decoder);
        configs.execute(
                caller,
                key,
                "Config.Rollback",
                new ConfigCommand.Rollback(
                        key,
                        request.getToRevision(),
                        condition(request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null),
                        change(caller, request.getMessage())),
                Ack.keyed(
                        NativeDecoder.requestKey(request.getRequestKey(), key.toString()),
                        UnaryReplies.answering(
                                call,
                                outcome -> PublishConfigResponse.newBuilder()
                                        .setRevision(outcome.revision())
                                        .build())));
    }

    void history(ConfigHistoryRequest request, StreamObserver<ConfigHistoryResponse> call, Caller caller) {
        ConfigKey key = key(request.getKey(), decoder);
        ConfigEntry entry = configs.find(caller, key, "Config.History");
        ConfigHistoryResponse.Builder response = ConfigHistoryResponse.newBuilder();
        if (entry != null) {
            entry.history().forEach(version -> response.addVersions(ConfigEncoder.version(key, version)));
            entry.grays()
                    .forEach(gray -> response.addGrays(
                            ConfigEncoder.version(key, gray.version()).setRule(ConfigEncoder.rule(gray.rule()))));
        }
        UnaryReplies.answer(call, response.build());
    }

    void list(ListConfigsRequest request, StreamObserver<ListConfigsResponse> call, Caller caller) {
        int size = request.getPageSize() <= 0 ? MAX_PAGE : Math.min(MAX_PAGE, request.getPageSize());
        Predicate<ConfigKey> readable = configs.readable(caller);
        ListConfigsResponse.Builder response = ListConfigsResponse.newBuilder();
        for (ConfigEntry entry : entriesOf(request)) {
            ConfigKey key = entry.key();
            if (!request.getNamespace().isEmpty() && !key.namespace().equals(request.getNamespace())) {
                break;
            }
            ConfigVersion current = entry.current();
            if (current == null
                    || (!request.getGroup().isEmpty() && !key.group().equals(request.getGroup()))
                    || !key.dataId().startsWith(request.getDataIdPrefix())
                    || !readable.test(key)) {
                continue;
            }
            if (response.getConfigsCount() == size) {
                io.roster.proto.v1.ConfigKey last =
                        response.getConfigs(size - 1).getKey();
                response.setNextPageToken(last.getNamespace() + '/' + last.getGroup() + '/' + last.getDataId());
                break;
            }
            response.addConfigs(ConfigEncoder.version(key, current));
        }
        UnaryReplies.answer(call, response.build());
    }

    /** The configurations after the last one of the page before. */
    private Collection<ConfigEntry> entriesOf(ListConfigsRequest request) {
        if (request.getPageToken().isEmpty()) {
            return configs.all().after(new ConfigKey(request.getNamespace(), "", ""));
        }
        String[] parts = request.getPageToken().split("/", 3);
        if (parts.length < 3) {
            throw RegistryException.invalid("page_token", request.getPageToken(), "the token of the page before");
        }
        return configs.all().after(new ConfigKey(parts[0], parts[1], parts[2]));
    }
}
