// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.google.common.base.CharMatcher;
import io.grpc.netty.shaded.io.netty.handler.codec.DateFormatter;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.DeliveredContent;
import io.roster.server.admin.configs.SyntaxLog;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ReadIndex;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.ConfigNames;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.JsonText;
import io.roster.server.transport.http.Parameters;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The calls of programs that read, publish and watch configurations. Thread: any. */
final class NacosConfigCalls {

    /**
     * How long a refusal is held back if the server stores no configurations or has no memory for a long poll. The npm client
     * repeats a refused request for 6 s without a pause; without this time, it would send thousands.
     */
    private static final long REFUSAL_MS = 500;

    /** The codes of reached limits, by the field of the refusal. */
    private static final Map<String, ErrorCode> LIMITS = Map.of(
            "gray", ErrorCode.TOO_MANY_GRAY,
            "group", ErrorCode.GROUP_QUOTA,
            "namespace", ErrorCode.NAMESPACE_QUOTA,
            "content", ErrorCode.CONTENT_QUOTA);

    /** Clients expect the answer to a long poll a little before their own time has passed. */
    private static final long EARLIER_MS = 500;

    private static final long LEAST_HOLD_MS = 10_000;
    private static final int MAX_LISTENED = 10_000;

    /** The entries of a poll, including those that are skipped. */
    private static final int MAX_ENTRIES = 5 * MAX_LISTENED;

    /** Of an entry: dataId, group, MD5 and namespace. */
    private static final int MAX_FIELDS = 4;

    /** All that a listener sends to read its configuration. Other parameters turn the request into a search or an export. */
    private static final Set<String> OF_PLAIN_READ = Set.of("dataId", "group", "tenant", "accessToken");

    private static final String APP_HEADER = "Client-AppName";

    private static final char FIELD = 2;
    private static final char ENTRY = 1;

    private final AccessControl access;
    private final ReadIndex readIndex;
    private final FormReader reader;
    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ConfigDelivery delivery;
    private final ConfigPublisher publisher;
    private final SyntaxLog syntaxLog;
    private final StartingClients starting;
    private final ConfigPolls polls;

    NacosConfigCalls(
            AccessControl access,
            ReadIndex readIndex,
            FormReader reader,
            ConfigStore store,
            ConfigPermissions permissions,
            ConfigDelivery delivery,
            ConfigPublisher publisher,
            SyntaxLog syntaxLog,
            StartingClients starting,
            ConfigPolls polls) {
        this.access = access;
        this.readIndex = readIndex;
        this.reader = reader;
        this.store = store;
        this.permissions = permissions;
        this.delivery = delivery;
        this.publisher = publisher;
        this.syntaxLog = syntaxLog;
        this.starting = starting;
        this.polls = polls;
    }

    /** HTTP clients report no address of their own, so only a trusted proxy can tell those behind it apart. */
    private static ConfigClient client(Exchange exchange) {
        String app = exchange.header(APP_HEADER);
        String tag = exchange.header(GrayRule.TAG_LABEL);
        return new ConfigClient(
                exchange.caller().authenticatedName(),
                app == null ? "" : Text.shown(app),
                ClientHosts.of(exchange.host()),
                "",
                tag == null ? Map.of() : Map.of(GrayRule.TAG_LABEL, tag));
    }

    /** Continues with the version for the caller. With the parameter tag only the version of this tag. */
    private void resolve(Exchange exchange, Consumer<ResolvedConfig> next) {
        ConfigKey key = reader.configKey(exchange);
        permissions.authorize(exchange.caller(), Role.READ, key, exchange.action());
        String tag = exchange.parameters().find("tag");
        if (tag != null) {
            next.accept(ConfigNames.resolveTag(store.configs(), key, tag, exchange.caller()));
            return;
        }
        ConfigClient client = client(exchange);
        // Client libraries send this header, and scripts do not.
        CompletableFuture<?> decided = exchange.header(APP_HEADER) == null
                ? CompletableFuture.completedFuture(null)
                : starting.beforeRead(key, client);
        if (decided.isDone()) {
            next.accept(resolve(key, client));
        } else {
            exchange.answerWhen(decided, any -> next.accept(resolve(key, client)));
        }
    }

    private ResolvedConfig resolve(ConfigKey key, ConfigClient client) {
        ResolvedConfig resolved = store.configs().resolve(key, client);
        if (resolved.source() == ResolvedConfig.Source.ROLLOUT) {
            polls.onRead(client.identity(key.namespace()));
        }
        return resolved;
    }

    /** After status 500, clients keep their local copy and try another member, which may have the key. */
    private void deliver(Exchange exchange, ResolvedConfig wanted, Consumer<DeliveredContent> respond) {
        CompletableFuture<DeliveredContent> read = delivery.readInTurn(exchange.caller(), wanted, exchange.action());
        var unused = read.whenComplete((content, failure) -> {
            if (ConfigDelivery.isUndecryptable(failure)) {
                String reason = String.valueOf(Futures.cause(failure).getMessage());
                exchange.answerAfter(REFUSAL_MS, held -> held.fail(NacosError.of(500, ErrorCode.SERVER, reason)));
            } else if (ConfigDelivery.isDenial(failure)) {
                exchange.answerAfter(REFUSAL_MS, held -> Futures.rethrow(failure));
            } else {
                exchange.answerDirectly(read, respond);
            }
        });
    }

    /** Versions 1 and 2. */
    void get(Exchange exchange) {
        resolve(exchange, wanted -> get(exchange, wanted));
    }

    private void get(Exchange exchange, ResolvedConfig wanted) {
        ConfigVersion version = wanted.version();
        if (version == null) {
            throw NacosError.notFound("config data not exist");
        }
        deliver(exchange, wanted, content -> {
            exchange.setHeader(
                    "Config-Type", ConfigRules.inOneLine(version.attributes().type()));
            exchange.setHeader("Content-MD5", content.md5());
            exchange.setHeader(
                    "Encrypted-Data-Key",
                    ConfigRules.inOneLine(version.attributes().encryptedDataKey()));
            exchange.setHeader(
                    "Last-Modified",
                    DateFormatter.format(
                            Date.from(Instant.ofEpochMilli(version.change().atMs()))));
            exchange.setHeader("Cache-Control", "no-cache,no-store");
            if (version.gray().equals(GrayRule.BETA)) {
                exchange.setHeader("isBeta", "true");
            } else if (version.gray().startsWith(ConfigNames.TAG)) {
                exchange.setHeader("tag", encode(version.gray().substring(ConfigNames.TAG.length())));
            }
            if (exchange.api() == NacosApi.WRAPPED) {
                exchange.data(JsonText.of(content.bytes()));
            } else {
                exchange.send(200, "text/plain;charset=UTF-8", content.bytes());
            }
        });
    }

    /** Whether a request of version 1 only reads a configuration that its user listens to. */
    boolean isReadOfListener(Exchange exchange) {
        return OF_PLAIN_READ.containsAll(exchange.parameters().values().keySet())
                && access.polled().has(exchange.caller(), subscription(reader.configKey(exchange)));
    }

    private static String[] subscription(ConfigKey key) {
        return new String[] {"config", key.namespace(), key.group(), key.dataId()};
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Version 3 for clients; a missing configuration has status 200. */
    void getOfClient(Exchange exchange) {
        resolve(exchange, wanted -> getOfClient(exchange, wanted));
    }

    private void getOfClient(Exchange exchange, ResolvedConfig wanted) {
        ConfigVersion version = wanted.version();
        if (version == null) {
            exchange.json(200, ErrorCode.RESOURCE_NOT_FOUND.reply(null));
            return;
        }
        exchange.setHeader("Cache-Control", "no-cache,no-store");
        deliver(
                exchange,
                wanted,
                content -> exchange.data(object().put("resultCode", 200)
                        .put("errorCode", 0)
                        .putNull("message")
                        .putNull("requestId")
                        .putPOJO("content", JsonText.of(content.bytes()))
                        .put("encryptedDataKey", version.attributes().encryptedDataKey())
                        .put("contentType", version.attributes().type())
                        .put("md5", content.md5())
                        .put("lastModified", version.change().atMs())
                        .put("tag", ConfigNames.tag(version))
                        .put("beta", version.gray().equals(GrayRule.BETA))
                        .put("success", true)));
    }

    void publish(Exchange exchange) {
        publish(exchange, parameters -> ConfigNames.gray(header(exchange, "betaIps"), parameters.find("tag")));
    }

    /** Publishes a gray version with a name and a rule of its own. */
    void publishGray(Exchange exchange) {
        publish(exchange, GrayRuleForm::read);
    }

    private void publish(Exchange exchange, Function<Parameters, ConfigNames.Gray> grayOf) {
        ConfigKey key = reader.configKey(exchange);
        Permit permit = permissions.authorizeWrite(exchange.caller(), key, exchange.action());
        Parameters parameters = exchange.parameters();
        String text = parameters.values().get("content");
        if (text == null) {
            throw HttpError.missing("content");
        }
        byte[] content = ConfigRules.content(text);
        ConfigAttributes.Patch attributes = ConfigNames.attributes(parameters.values());
        ConfigNames.Gray gray = grayOf.apply(parameters);
        execute(
                exchange,
                permit,
                new ConfigCommand.Publish(
                        key,
                        gray.name(),
                        gray.rule(),
                        content,
                        attributes,
                        new ConfigCommand.Condition(null, header(exchange, "casMd5")),
                        change(exchange)),
                true);
    }

    private static @Nullable String header(Exchange exchange, String name) {
        String value = exchange.header(name);
        return value == null || value.isBlank() ? null : value.strip();
    }

    void remove(Exchange exchange) {
        ConfigKey key = reader.configKey(exchange);
        String tag = exchange.parameters().find("tag");
        remove(exchange, key, tag == null ? "" : ConfigNames.TAG + tag, true);
    }

    /** Removes the version for some addresses. */
    void removeBeta(Exchange exchange) {
        remove(exchange, reader.configKey(exchange), GrayRule.BETA, new ErrorCode.Reply(200, "stop beta ok", true));
    }

    void removeGray(Exchange exchange) {
        ConfigKey key = reader.configKey(exchange);
        // A missing permission is reported before a missing name.
        permissions.authorize(exchange.caller(), Role.WRITE, key, exchange.action());
        remove(exchange, key, exchange.parameters().required(GrayRuleForm.NAME), true);
    }

    private void remove(Exchange exchange, ConfigKey key, String gray, Object answerOfVersion1) {
        ConfigCommand command = publisher.removal(key, gray, change(exchange));
        execute(
                exchange,
                permissions.authorizeWrite(exchange.caller(), key, exchange.action()),
                command,
                answerOfVersion1);
    }

    private void execute(Exchange exchange, Permit permit, ConfigCommand command, Object answerOfVersion1) {
        syntaxLog.check(command);
        CompletableFuture<Optional<Throwable>> ended =
                publisher.execute(permit, command).handle((revision, failure) -> Optional.ofNullable(failure));
        exchange.answerWhen(ended, failure -> {
            if (failure.isPresent()) {
                reject(exchange, failure.get());
            } else if (exchange.api() == NacosApi.WRAPPED) {
                exchange.data(true);
            } else {
                exchange.json(200, answerOfVersion1);
            }
        });
    }

    private static void reject(Exchange exchange, Throwable failure) {
        if (!(Futures.cause(failure) instanceof RegistryException rejection)) {
            throw new CompletionException(failure);
        }
        if (rejection.code() != RegistryException.Code.FAILED_PRECONDITION) {
            ErrorCode limit = LIMITS.get(rejection.field());
            throw limit == null ? rejection : NacosError.badRequest(limit, rejection.text());
        }
        exchange.answerAfter(REFUSAL_MS, held -> held.fail(NacosError.of(501, ErrorCode.DISABLED, rejection.text())));
    }

    /**
     * Answers a long poll: at once if a configuration differs from what the client has, otherwise when one changes or when the
     * time has passed that the client has requested. After an error, clients would send the next request at once, again and
     * again. So configurations that the caller may not read count as unchanged.
     */
    void listen(Exchange exchange) {
        Map<ConfigKey, ConfigPolls.Listened> listened = read(exchange);
        long mark = readIndex.mark();
        long waitMs = exchange.header("Long-Pulling-Timeout-No-Hangup") == null ? requestedMs(exchange) : 0;
        if (waitMs > 0 || readIndex.isCurrentAt(mark) || readIndex.mayBeStale()) {
            listen(exchange, listened, mark, waitMs);
        } else {
            // This poll is not held, so it can learn of a change only now.
            exchange.answerWhen(
                    readIndex.whenCurrent().exceptionally(unconfirmed -> null),
                    ended -> listen(exchange, listened, mark, waitMs));
        }
    }

    private void listen(Exchange exchange, Map<ConfigKey, ConfigPolls.Listened> listened, long mark, long waitMs) {
        ConfigClient client = client(exchange);
        StringBuilder changed = new StringBuilder();
        listened.forEach((key, each) -> {
            // A content that is not examined yet is compared while this poll is held, or by the next one.
            if (polls.mustRead(exchange.caller(), store.configs().resolve(key, client), each.md5(), mark, () -> {})) {
                changed.append(each.answer());
            }
        });
        if (exchange.header("Long-Pulling-Timeout") == null) {
            // The oldest clients read the answer here.
            exchange.setHeader("Probe-Modify-Response-New", changed.toString());
        }
        if (changed.length() > 0 || waitMs == 0) {
            exchange.text(200, changed.toString());
            return;
        }
        polls.redirectOnce(client, listened.keySet());
        ConfigPolls.Poll poll;
        try {
            poll = polls.add(exchange, client, listened);
        } catch (RegistryException full) {
            exchange.answerAfter(REFUSAL_MS, held -> {
                throw full;
            });
            return;
        }
        poll.holdBack(exchange.answerAfter(waitMs, held -> {
            if (poll.endUnchanged(held.isAbandoned())) {
                held.text(200, "");
            }
        }));
    }

    /** Reads what the client has, without the configurations that the caller may not read or begin to listen to. */
    private Map<ConfigKey, ConfigPolls.Listened> read(Exchange exchange) {
        Map<ConfigKey, ConfigPolls.Listened> all = new LinkedHashMap<>();
        Predicate<ConfigKey> readable = permissions.readable(exchange.caller());
        String listened = exchange.parameters().values().get("Listening-Configs");
        if (listened == null) {
            throw HttpError.missing("Listening-Configs");
        }
        if (!listened.isBlank() && listened.indexOf(FIELD) < 0) {
            throw HttpError.illegal(
                    "Listening-Configs", "each entry should be dataId%02group%02md5%01, with the bytes 2 and 1.");
        }
        if (CharMatcher.is(ENTRY).countIn(listened) > MAX_ENTRIES) {
            throw RegistryException.exhausted("listened configurations", MAX_LISTENED, "send several requests");
        }
        for (String entry : listened.split(String.valueOf(ENTRY), -1)) {
            String[] fields = entry.split(String.valueOf(FIELD), MAX_FIELDS + 1);
            if (fields.length < 3) {
                continue;
            }
            if (all.size() == MAX_LISTENED) {
                throw RegistryException.exhausted("listened configurations", MAX_LISTENED, "send several requests");
            }
            String tenant = fields.length > 3 ? fields[3] : "";
            ConfigKey key;
            try {
                key = ConfigNames.key(reader.decoder(), tenant, fields[1], fields[0]);
            } catch (RegistryException invalid) {
                // No configuration can have this name; the client must hear of all others nevertheless.
                continue;
            }
            if (readable.test(key) && access.polled().onPoll(exchange.caller(), subscription(key))) {
                // The client finds its listener by exactly these texts.
                String answer = encode(fields[0]) + "%02" + encode(fields[1])
                        + (fields.length > 3 ? "%02" + encode(tenant) : "") + "%01";
                all.put(key, new ConfigPolls.Listened(answer, fields[2]));
            }
        }
        return all;
    }

    /** How long to hold the answer back; 0 if the header is absent or malformed. */
    private static long requestedMs(Exchange exchange) {
        String text = exchange.header("Long-Pulling-Timeout");
        try {
            long requested = text == null ? 0 : Long.parseLong(text.strip());
            return requested <= 0 ? 0 : Math.max(Math.min(LEAST_HOLD_MS, requested), requested - EARLIER_MS);
        } catch (NumberFormatException notANumber) {
            return 0;
        }
    }

    private ConfigChange change(Exchange exchange) {
        return publisher.changeBy(exchange.caller(), FormReader.namedAuthor(exchange.parameters()));
    }
}
