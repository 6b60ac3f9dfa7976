// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.ConfigTransfers;
import io.roster.server.admin.configs.ConfigTransfers.Effect;
import io.roster.server.admin.configs.ConfigTransfers.Existing;
import io.roster.server.admin.configs.ConfigTransfers.Imported;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ConfigText;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The calls of consoles and tools that copy, change or remove several configurations. Thread: any. */
final class NacosTransferCalls {

    private static final DateTimeFormatter FILE_TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss");

    /** Nacos sends this code with status 200. */
    private static final int METADATA_ILLEGAL = 100_002;

    private final FormReader reader;
    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final ConfigPublisher publisher;
    private final ConfigTransfers transfers;

    NacosTransferCalls(
            FormReader reader,
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            ConfigPublisher publisher,
            ConfigTransfers transfers) {
        this.reader = reader;
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.publisher = publisher;
        this.transfers = transfers;
    }

    /** The ids in a parameter: the revisions in which configurations were created; null if it is absent. */
    private static @Nullable Set<String> ids(Parameters parameters) {
        return parameters.has("ids")
                ? parameters.list("ids", ',').stream()
                        .map(id -> id.replace(" ", ""))
                        .collect(Collectors.toSet())
                : null;
    }

    /**
     * The configurations with some ids. One that the caller may not read is left out, as if it did not exist: ids are easy to guess,
     * and a refusal would contain its name.
     *
     * @param namespace ids of others are left out, too; null if the request names none
     * @throws RegistryException with PERMISSION_DENIED if the caller may read one of them, but lacks the role
     */
    private List<ConfigEntry> withIds(Exchange exchange, @Nullable String namespace, Set<String> ids, Role role) {
        Predicate<ConfigKey> readable = permissions.readable(exchange.caller());
        List<ConfigEntry> found = new ArrayList<>();
        for (ConfigEntry entry :
                namespace == null ? store.configs().all() : store.configs().ofNamespace(namespace)) {
            if (entry.current() != null && ids.contains(Long.toString(entry.created())) && readable.test(entry.key())) {
                permissions.authorize(exchange.caller(), role, entry.key(), exchange.action());
                found.add(entry);
            }
        }
        return found;
    }

    /** Sends a zip file with some configurations, or with all of a namespace. */
    void export(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        Set<String> ids = ids(parameters);
        List<ConfigEntry> entries = new ArrayList<>();
        if (ids != null) {
            entries.addAll(withIds(exchange, reader.namedNamespace(parameters), ids, Role.READ));
            if (entries.isEmpty()) {
                permissions.authorizeSome(
                        exchange.caller(), Role.READ, reader.namespace(parameters), exchange.action());
            }
            if (entries.stream().map(entry -> entry.key().in("")).distinct().count() < entries.size()) {
                throw HttpError.illegal(
                        "ids",
                        "two of these configurations have the same name in different namespaces; export"
                                + " each namespace separately.");
            }
        } else {
            String namespace = reader.namespace(parameters);
            String group = FormReader.configGroup(parameters);
            NamePattern groups = NamePattern.of("group", group.isEmpty() ? "*" : group);
            NamePattern dataId = NamePattern.of("dataId", parameters.text("dataId", "*"));
            String app = parameters.text("appName", "");
            permissions
                    .readable(exchange.caller(), namespace, exchange.action())
                    .filter(entry -> groups.matches(entry.key().group()))
                    .filter(entry -> dataId.matches(entry.key().dataId()))
                    .filter(entry -> app.isEmpty()
                            || (entry.current() != null
                                    && app.equals(entry.current().attributes().app())))
                    .forEach(entries::add);
        }
        boolean isVersion1 = parameters.flag("export", false);
        exchange.answerDirectly(
                transfers.archive(exchange.caller(), exchange.action(), entries, isVersion1), archive -> {
                    exchange.setHeader(
                            "Content-Disposition",
                            "attachment;filename=nacos_config_export_"
                                    + FILE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC)) + ".zip");
                    exchange.send(200, "application/octet-stream", archive);
                });
    }

    /** A configuration in the answer to an import. */
    private record Named(String dataId, String group) {}

    /** The answer to an import. */
    private record Result(
            int succCount,
            int skipCount,
            List<Named> failData,
            List<Named> skipData,
            int unrecognizedCount,
            List<Map<String, String>> unrecognizedData) {}

    private static Result result(List<Imported> effects, Existing existing, List<ConfigArchive.LeftOut> leftOut) {
        List<Named> skipped = effects.stream()
                .filter(each -> each.effect() == Effect.SKIPPED)
                .map(each -> new Named(each.key().dataId(), each.key().group()))
                .toList();
        boolean isRefused = existing == Existing.REFUSE && !skipped.isEmpty();
        return new Result(
                isRefused ? 0 : effects.size() - skipped.size(),
                isRefused ? 0 : skipped.size(),
                isRefused ? skipped : List.of(),
                isRefused ? List.of() : skipped,
                leftOut.size(),
                leftOut.stream().map(NacosTransferCalls::unrecognized).toList());
    }

    /** Programs compare the name with the Chinese texts of Nacos. */
    private static Map<String, String> unrecognized(ConfigArchive.LeftOut entry) {
        String start = switch (entry.reason()) {
            case ConfigArchive.LeftOut.NOT_LISTED -> "未在元数据中找到: ";
            case ConfigArchive.LeftOut.ONLY_LISTED -> "未在文件中找到: ";
            default -> "";
        };
        return Map.of("itemName", start + entry.name(), "reason", entry.reason());
    }

    private static Existing existing(Parameters parameters) {
        String policy = parameters.text("policy", "ABORT");
        return switch (policy.toUpperCase(Locale.ROOT)) {
            case "ABORT" -> Existing.REFUSE;
            case "SKIP" -> Existing.SKIP;
            case "OVERWRITE" -> Existing.REPLACE;
            default -> throw HttpError.illegal("policy", "the value should be ABORT, SKIP or OVERWRITE.");
        };
    }

    /** Publishes all configurations of a zip file, or none. */
    void importAll(Exchange exchange) {
        String namespace = reader.namespace(exchange.parameters());
        permissions.authorizeSome(exchange.caller(), Role.WRITE, namespace, exchange.action());
        byte[] archive = exchange.takeBody();
        if (archive.length == 0) {
            throw NacosError.badRequest(
                    ErrorCode.FILE_EMPTY, "the form has no file (expected: a zip file as \"file\")");
        }
        ConfigArchive.Content content;
        try {
            content = ConfigArchive.read(archive);
        } catch (RegistryException invalid) {
            if (exchange.api() == NacosApi.VERSION_1 && invalid.field().equals(ConfigArchive.METADATA)) {
                exchange.data(new ErrorCode.Reply(
                        METADATA_ILLEGAL, "导入的元数据非法", Map.of("succCount", 0, "reason", invalid.text())));
                return;
            }
            throw NacosError.badRequest(ErrorCode.FILE_INVALID, invalid.text());
        }
        if (!content.unusable().isEmpty()) {
            RegistryException rejection = content.rejection(ConfigText.CORRECT_THEM.of());
            throw rejection.field().equals(ConfigArchive.FIELD)
                    ? NacosError.badRequest(ErrorCode.FILE_INVALID, rejection.text())
                    : rejection;
        }
        publish(exchange, namespace, content);
    }

    private void publish(Exchange exchange, String namespace, ConfigArchive.Content content) {
        Existing existing = existing(exchange.parameters());
        exchange.answerWhen(
                transfers.publish(
                        exchange.caller(), namespace, content.items(), existing, change(exchange), exchange.action()),
                done -> answer(exchange, result(done.configurations(), existing, content.leftOut())));
    }

    private static void answer(Exchange exchange, @Nullable Object data) {
        exchange.data(exchange.api() == NacosApi.WRAPPED ? data : new ErrorCode.Reply(200, null, data));
    }

    /**
     * The namespaces of a copy.
     *
     * @param source null if the request names none
     */
    private record Ends(@Nullable String source, String target) {}

    /** The usual parameter names the target, unless another one does; then it names the source. */
    private Ends ends(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String source = reader.namespaceIn(parameters, "sourceNamespaceId");
        String target = reader.namespaceIn(parameters, "targetNamespaceId");
        if (target != null) {
            return new Ends(source == null ? reader.namedNamespace(parameters) : source, target);
        }
        // Nacos's console names the default namespace by an empty id.
        String tenant =
                parameters.isBlank("tenant") ? reader.namespaceId("") : reader.namespaceIn(parameters, "tenant");
        String other = reader.namespaceIn(parameters, "namespaceId");
        // In version 1 of Nacos, the target is the tenant.
        if (exchange.api() == NacosApi.VERSION_1 && tenant != null && other != null && !other.equals(tenant)) {
            return new Ends(source == null ? other : source, tenant);
        }
        return new Ends(source, reader.namespace(parameters));
    }

    /** Copies configurations into another namespace; the body names them and their new names. */
    void copy(Exchange exchange) {
        Ends ends = ends(exchange);
        String target = ends.target();
        permissions.authorizeSome(exchange.caller(), Role.WRITE, target, exchange.action());
        Map<String, Map<String, String>> copies = new HashMap<>();
        try {
            JsonReader.read(
                    new String(exchange.body(), StandardCharsets.UTF_8),
                    json -> json.array(element -> {
                        Map<String, String> fields = element.texts();
                        copies.put(fields.getOrDefault("cfgId", fields.getOrDefault("configId", "")), fields);
                    }));
        } catch (IOException malformed) {
            throw NacosError.badRequest(ErrorCode.PARAMETER_INVALID, JsonReader.problem(malformed));
        }

        List<ConfigEntry> entries = withIds(exchange, ends.source(), copies.keySet(), Role.READ);
        if (entries.isEmpty()) {
            throw NacosError.badRequest(
                    ErrorCode.NOTHING_SELECTED,
                    "no configuration has one of these ids" + (ends.source() == null ? "" : " in " + ends.source()));
        }
        exchange.answerWhen(transfers.items(exchange.caller(), entries), items -> {
            List<ConfigArchive.Item> renamed = new ArrayList<>();
            for (int i = 0; i < items.size(); i++) {
                ConfigArchive.Item item = items.get(i);
                Map<String, String> copy =
                        copies.getOrDefault(Long.toString(entries.get(i).created()), Map.of());
                String group = copy.getOrDefault("targetGroupName", copy.getOrDefault("group", ""));
                String dataId = copy.getOrDefault("targetDataId", copy.getOrDefault("dataId", ""));
                renamed.add(new ConfigArchive.Item(
                        group.isEmpty() ? item.group() : group,
                        dataId.isEmpty() ? item.dataId() : dataId,
                        item.content(),
                        item.attributes()));
            }
            publish(exchange, target, new ConfigArchive.Content(renamed, List.of()));
        });
    }

    /** Removes the configurations with some ids together. */
    void removeAll(Exchange exchange) {
        permissions.authorizeSome(
                exchange.caller(), Role.WRITE, reader.namespace(exchange.parameters()), exchange.action());
        Set<String> ids = ids(exchange.parameters());
        if (ids == null) {
            throw HttpError.missing("ids");
        }
        List<ConfigKey> keys = withIds(exchange, reader.namedNamespace(exchange.parameters()), ids, Role.WRITE).stream()
                .map(ConfigEntry::key)
                .toList();
        exchange.answerWhen(
                transfers.remove(exchange.caller(), keys, change(exchange), exchange.action()),
                done -> answer(exchange, true));
    }

    /** Changes the description and the tags of a configuration, not its content. */
    void describe(Exchange exchange) {
        ConfigKey key = reader.configKey(exchange);
        Permit permit = permissions.authorizeWrite(exchange.caller(), key, exchange.action());
        ConfigEntry entry = permissions.find(exchange.caller(), key, exchange.action());
        ConfigVersion current = entry == null ? null : entry.current();
        if (current == null) {
            throw NacosError.notFound("Config not exist, please publish Config first.");
        }
        Parameters parameters = exchange.parameters();
        ConfigAttributes.Patch patch =
                ConfigRules.attributes(ConfigAttributes.Patch.of(attribute -> switch (attribute) {
                    case TAGS, DESCRIPTION -> parameters.values().get(attribute.nacosName());
                    case ENCRYPTED_DATA_KEY -> current.attributes().get(attribute);
                    default -> null;
                }));
        var unchanged = new ConfigCommand.Condition(current.revision(), null);
        ConfigChange change = change(exchange);
        exchange.answerWhen(contentReads.content(exchange.caller(), current), content -> {
            ConfigCommand command = new ConfigCommand.Publish(key, "", null, content, patch, unchanged, change);
            exchange.answerWhen(publisher.execute(permit, command), revision -> exchange.data(true));
        });
    }

    private ConfigChange change(Exchange exchange) {
        return publisher.changeBy(exchange.caller(), FormReader.namedAuthor(exchange.parameters()));
    }
}
