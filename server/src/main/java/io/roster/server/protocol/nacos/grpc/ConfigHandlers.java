// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static java.util.Map.entry;

import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.DeliveredContent;
import io.roster.server.admin.configs.SyntaxLog;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ReadIndex;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.grpc.RequestHandlers.Handler;
import io.roster.server.protocol.nacos.grpc.RequestHandlers.Request;
import io.roster.server.protocol.nacos.model.ConfigNames;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The handlers of requests about configurations. A client accepts a response of the request's own type as final; after an
 * ErrorResponse it would replace its connection. Called on the session's loop.
 */
public final class ConfigHandlers {

    /** Nacos's code for a configuration that does not exist. */
    private static final int CONFIG_NOT_FOUND = 300;

    private final NacosDecoder decoder;
    private final ConfigStore store;
    private final ReadIndex readIndex;
    private final ConfigPermissions permissions;
    private final ConfigDelivery delivery;
    private final ConfigPublisher publisher;
    private final SyntaxLog syntaxLog;
    private final StartingClients starting;

    public ConfigHandlers(
            NacosDecoder decoder,
            ConfigStore store,
            ReadIndex readIndex,
            ConfigPermissions permissions,
            ConfigDelivery delivery,
            ConfigPublisher publisher,
            SyntaxLog syntaxLog,
            StartingClients starting) {
        this.decoder = decoder;
        this.store = store;
        this.readIndex = readIndex;
        this.permissions = permissions;
        this.delivery = delivery;
        this.publisher = publisher;
        this.syntaxLog = syntaxLog;
        this.starting = starting;
    }

    /** The handlers by the types of their requests. */
    Map<String, Handler> all() {
        return Map.ofEntries(
                entry("ConfigQueryRequest", handler("ConfigQueryResponse", this::query)),
                entry("ConfigPublishRequest", handler("ConfigPublishResponse", this::publish)),
                entry("ConfigRemoveRequest", handler("ConfigRemoveResponse", this::remove)),
                entry("ConfigFuzzyWatchRequest", handler("ConfigFuzzyWatchResponse", ConfigHandlers::watch)),
                entry("ConfigBatchListenRequest", handler("ConfigChangeBatchListenResponse", this::listen)));
    }

    private static Handler handler(String responseType, RequestHandlers.Action action) {
        return new Handler(responseType, false, true, action);
    }

    private ConfigKey key(ConfigBody body) {
        return ConfigNames.key(decoder, body.tenant, body.group, body.dataId);
    }

    private void query(Request request) {
        ConfigBody body = request.body().config;
        ConfigKey key = key(body);
        permissions.authorize(request.caller(), Role.READ, key, request.type());
        request.session().configs().requireListened(request.caller(), Stream.of(key));
        CompletableFuture<Void> caughtUp = readIndex.beforeRead().thenAccept(request.response()::markIfStale);
        continueOnLoop(request, caughtUp, () -> resolve(request, key));
    }

    private void resolve(Request request, ConfigKey key) {
        String tag = request.body().config.tag;
        if (!tag.isEmpty()) {
            read(request, key, ConfigNames.resolveTag(store.configs(), key, tag, request.caller()));
            return;
        }
        ConfigListening listening = request.session().configs();
        ConfigClient client = listening.client(request.caller(), request.clientIp());
        continueOnLoop(request, starting.beforeRead(key, client), () -> {
            ResolvedConfig wanted = store.configs().resolve(key, client);
            listening.beforeRead(key, client, wanted);
            read(request, key, wanted);
        });
    }

    /** Runs a step on the session's loop after a wait that never fails. */
    private static void continueOnLoop(Request request, CompletableFuture<?> wait, Runnable step) {
        EventLoop loop = request.session().configs().loop();
        var unused = wait.thenRun(() -> loop.run(() -> request.response().guard(step)));
    }

    private void read(Request request, ConfigKey key, ResolvedConfig wanted) {
        ConfigBody body = request.body().config;
        ConfigVersion version = wanted.version();
        if (version == null) {
            request.response().refuse(CONFIG_NOT_FOUND, "config data not exist");
            onRead(request, body, "");
            return;
        }
        delivery.readInTurn(request.caller(), wanted, request.type(), read -> {
            var unused =
                    read.whenComplete((content, failure) -> request.response().guard(() -> {
                        if (ConfigDelivery.isUndecryptable(failure)) {
                            // Clients would report the usual code, 400, as a concurrent change and drop the message.
                            request.response()
                                    .refuse(
                                            GrpcErrorCode.SERVER_ERROR,
                                            String.valueOf(
                                                    Futures.cause(failure).getMessage()));
                            return;
                        }
                        Futures.rethrow(failure);
                        respond(request, key, version, content);
                    }));
        });
    }

    private void respond(Request request, ConfigKey key, ConfigVersion version, DeliveredContent delivered) {
        byte[] content = delivered.bytes();
        if (isTooLong(content)) {
            String md5 = version.digest().md5Text();
            ConfigListening listening = request.session().configs();
            listening.loop().run(() -> listening.onTooLong(key, md5));
            request.response()
                    .refuse(
                            GrpcErrorCode.SERVER_ERROR,
                            String.valueOf(tooLong(content).getMessage()));
            return;
        }
        request.response().ok(json -> {
            json.writeFieldName("content");
            json.writeUTF8String(content, 0, content.length);
            json.writeStringField("encryptedDataKey", version.attributes().encryptedDataKey());
            json.writeStringField("contentType", version.attributes().type());
            json.writeStringField("md5", delivered.md5());
            json.writeNumberField("lastModified", version.change().atMs());
            json.writeBooleanField("beta", version.gray().equals(GrayRule.BETA));
            if (version.gray().startsWith(ConfigNames.TAG)) {
                json.writeStringField("tag", version.gray().substring(ConfigNames.TAG.length()));
            }
        });
        onRead(request, request.body().config, delivered.md5());
    }

    private static RegistryException tooLong(byte[] content) {
        return RegistryException.invalid(
                "content",
                content.length + " bytes",
                "at most " + EncodedServiceInfo.MAX_BYTES
                        + " in JSON, because Nacos clients do not accept larger messages");
    }

    private static boolean isTooLong(byte[] content) {
        // Most characters need one byte in JSON, and some need six.
        if (content.length <= EncodedServiceInfo.MAX_BYTES / 6) {
            return false;
        }
        long length = content.length;
        for (byte each : content) {
            if (each == '"' || each == '\\' || each == '\n' || each == '\r' || each == '\t') {
                length++;
            } else if (each >= 0 && each < ' ') {
                length += 5;
            }
        }
        return length > EncodedServiceInfo.MAX_BYTES;
    }

    private void onRead(Request request, ConfigBody body, String md5) {
        // A listener does not get the version of a tag that is only named in one read.
        if (body.tag.isEmpty()) {
            ConfigListening listening = request.session().configs();
            listening.loop().run(() -> listening.onRead(key(body), md5));
        }
    }

    private void publish(Request request) {
        ConfigBody body = request.body().config;
        ConfigKey key = key(body);
        Permit permit = permissions.authorizeWrite(request.caller(), key, request.type());
        byte[] content = ConfigRules.content(body.content);
        if (isTooLong(content)) {
            throw tooLong(content);
        }
        ConfigAttributes.Patch attributes = ConfigNames.attributes(body.additions);
        ConfigNames.Gray gray = ConfigNames.gray(body.addition("betaIps"), body.addition("tag"));
        ConfigCommand.Publish command = new ConfigCommand.Publish(
                key,
                gray.name(),
                gray.rule(),
                content,
                attributes,
                new ConfigCommand.Condition(null, body.casMd5.isEmpty() ? null : body.casMd5),
                publisher.changeBy(request.caller(), body.additions.getOrDefault("src_user", "")));
        syntaxLog.check(command);
        answer(request, publisher.execute(permit, command));
    }

    private void remove(Request request) {
        ConfigBody body = request.body().config;
        ConfigKey key = key(body);
        ConfigCommand command = publisher.removal(
                key, body.tag.isEmpty() ? "" : ConfigNames.TAG + body.tag, publisher.change(request.caller(), ""));
        answer(request, publisher.execute(permissions.authorizeWrite(request.caller(), key, request.type()), command));
    }

    private static void answer(Request request, CompletableFuture<Long> change) {
        var unused =
                change.whenComplete((revision, failure) -> request.response().guard(() -> {
                    if (failure != null && Futures.cause(failure) instanceof RegistryException rejection) {
                        request.response()
                                .refuse(
                                        GrpcErrorCode.SERVER_ERROR,
                                        rejection.code() == RegistryException.Code.ABORTED
                                                ? "Cas publish fail, server md5 may have changed."
                                                : rejection.text());
                        return;
                    }
                    Futures.rethrow(failure);
                    request.response().ok(json -> {});
                }));
    }

    private void listen(Request request) {
        ConfigBody body = request.body().config;
        ConfigListening listening = request.session().configs();
        request.response().means(ClientMove.Response.LISTEN);
        listening.update(
                body.listened,
                body.isListening,
                request.session().isJavaClient(),
                request.caller(),
                request.clientIp(),
                (refusal, changed) -> request.response().guard(() -> {
                    if (refusal != null) {
                        throw refusal;
                    }
                    answer(request, changed);
                }));
    }

    private static void answer(Request request, List<ConfigBody.Listened> changed) {
        request.response().ok(json -> {
            json.writeArrayFieldStart("changedConfigs");
            for (ConfigBody.Listened each : changed) {
                json.writeStartObject();
                json.writeStringField("group", each.group());
                json.writeStringField("dataId", each.dataId());
                json.writeStringField("tenant", each.tenant());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void watch(RequestHandlers.Request request) {
        request.response().means(ClientMove.Response.CONFIRMATION);
        request.session().configWatches().onRequest(request.body(), request.caller(), request.response());
    }
}
