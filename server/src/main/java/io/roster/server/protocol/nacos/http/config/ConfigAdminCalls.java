// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.operator.ConfigOperations;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The calls of consoles and tools about configurations: details, searches and the history. Thread: any. */
final class ConfigAdminCalls {

    private static final int PAGE_SIZE = 100;

    private final ConfigOperations configs;
    private final ConfigCalls calls;
    private final ConfigTransferCalls transfers;
    private final FormReader reader;

    ConfigAdminCalls(HttpContext context, ConfigCalls calls, ConfigTransferCalls transfers) {
        this.transfers = transfers;
        this.configs = context.shared().operator().configs();
        this.calls = calls;
        this.reader = context.reader();
    }

    /** A configuration, with the names of the fields in all versions of the API. The content is null in lists. */
    private record Item(
            String id,
            String dataId,
            String group,
            String groupName,
            String tenant,
            String namespaceId,
            @Nullable String content,
            String md5,
            String type,
            String appName,
            String desc,
            String use,
            String effect,
            String schema,
            String configTags,
            String encryptedDataKey,
            String createUser,
            String createIp,
            long createTime,
            long modifyTime,
            @Nullable String grayName,
            @Nullable String grayRule) {}

    private static Item item(ConfigEntry entry, ConfigVersion version, @Nullable String content) {
        ConfigKey key = entry.key();
        GrayVersion gray = entry.gray(version.gray());
        return new Item(
                Long.toString(entry.created()),
                key.dataId(),
                key.group(),
                key.group(),
                key.namespace(),
                key.namespace(),
                content,
                version.digest().md5Text(),
                version.attributes().type(),
                version.attributes().app(),
                version.attributes().description(),
                version.attributes().use(),
                version.attributes().effect(),
                version.attributes().schema(),
                version.attributes().tags(),
                version.attributes().encryptedDataKey(),
                version.change().author(),
                version.change().address(),
                entry.history().get(entry.history().size() - 1).change().atMs(),
                version.change().atMs(),
                gray == null ? null : gray.name(),
                gray == null ? null : rule(gray.rule()));
    }

    /** A JSON object as a text: some fields contain JSON themselves. */
    private static String text(NacosJson.Fields fields) {
        return new String(NacosJson.object(fields), StandardCharsets.UTF_8);
    }

    private static String rule(GrayRule rule) {
        return text(json -> {
            json.writeStringField("type", rule.kind() == GrayRule.Kind.ADDRESS ? "beta" : "tag");
            json.writeStringField("version", "1.0.0");
            json.writeStringField("expr", rule.expression());
            json.writeNumberField("priority", rule.priority());
        });
    }

    /** One configuration with its content. */
    void detail(Exchange exchange) {
        ConfigEntry entry = configs.find(exchange.caller(), calls.key(exchange), exchange.action());
        ConfigVersion current = entry == null ? null : entry.current();
        if (entry == null || current == null) {
            throw NacosError.of(404, ErrorCode.RESOURCE_NOT_FOUND, "Config not exist, please publish Config first.");
        }
        answer(exchange, entry, current);
    }

    /**
     * The answer of version 1 to a catalog.
     *
     * @param noRight whether the caller may not read the configuration
     */
    private record Catalog(int code, @Nullable String message, Item data, boolean noRight) {}

    /** One configuration without its content. */
    void catalog(Exchange exchange) {
        ConfigEntry entry = configs.find(exchange.caller(), calls.key(exchange), exchange.action());
        ConfigVersion current = entry == null ? null : entry.current();
        if (entry == null || current == null) {
            throw NacosError.of(404, ErrorCode.RESOURCE_NOT_FOUND, "config data not exist");
        }
        exchange.data(new Catalog(200, null, item(entry, current, null), false));
    }

    /** The version for some addresses. */
    void beta(Exchange exchange) {
        ConfigEntry entry = configs.find(exchange.caller(), calls.key(exchange), exchange.action());
        GrayVersion beta = entry == null ? null : entry.gray(GrayRule.BETA);
        if (entry == null || beta == null) {
            throw NacosError.of(404, ErrorCode.RESOURCE_NOT_FOUND, "Config is not in beta.");
        }
        answer(exchange, entry, beta.version());
    }

    private void answer(Exchange exchange, ConfigEntry entry, ConfigVersion version) {
        exchange.answerWhen(
                configs.content(version),
                content -> exchange.data(item(entry, version, new String(content, StandardCharsets.UTF_8))));
    }

    /** Version 1 has one route for several calls; the parameters decide. */
    void getOrSearch(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        if (parameters.text("show", "").equals("all")) {
            detail(exchange);
        } else if (parameters.flag("beta", false)) {
            beta(exchange);
        } else if (parameters.flag("export", false) || parameters.flag("exportV2", false)) {
            transfers.export(exchange);
        } else if (parameters.has("search")) {
            list(exchange);
        } else {
            calls.get(exchange);
        }
    }

    /** The same for POST. */
    void publishOrImport(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        if (parameters.flag("import", false)) {
            transfers.importAll(exchange);
        } else if (parameters.flag("clone", false)) {
            transfers.copy(exchange);
        } else {
            calls.publish(exchange);
        }
    }

    /** The same for DELETE. */
    void remove(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        if (parameters.text("delType", "").equals("ids")) {
            transfers.removeAll(exchange);
        } else if (parameters.flag("beta", false)) {
            calls.removeBeta(exchange);
        } else {
            calls.remove(exchange);
        }
    }

    /** A page of configurations. Only version 1 contains their contents. */
    void list(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String namespace = reader.namespace(parameters, "tenant");
        ConfigSearch search = new ConfigSearch(parameters, configs);
        Page page = Page.of(parameters, PAGE_SIZE);
        Predicate<ConfigKey> readable = configs.readable(exchange.caller());
        exchange.continueLater(() -> {
            List<Item> items = new ArrayList<>();
            int total = 0;
            long from = (page.number() - 1L) * page.size();
            for (ConfigEntry entry : configs.all().ofNamespace(namespace)) {
                ConfigVersion current = entry.current();
                if (current == null || !readable.test(entry.key()) || !search.finds(entry, current)) {
                    continue;
                }
                if (total >= from && items.size() < page.size()) {
                    items.add(
                            item(entry, current, exchange.api() == NacosApi.VERSION_1 ? search.shown(current) : null));
                }
                total++;
            }
            exchange.data(PageOf.of(page, total, items));
        });
    }

    /**
     * One change as Nacos describes it: an update or a removal with the content and the attributes before it, the first one with its
     * own.
     *
     * @param opType I, U or D
     */
    private record Change(
            String id,
            String nid,
            String dataId,
            String group,
            String groupName,
            String tenant,
            String namespaceId,
            String appName,
            @Nullable String md5,
            @Nullable String content,
            String srcUser,
            String srcIp,
            String opType,
            String publishType,
            String grayName,
            String encryptedDataKey,
            String extInfo,
            long createdTime,
            long createTime,
            long lastModifiedTime,
            long modifyTime) {}

    private static Change change(
            ConfigEntry entry, int position, @Nullable ConfigVersion shown, @Nullable String text) {
        ConfigVersion version = entry.history().get(position);
        ConfigVersion described = shown(entry, position);
        ConfigAttributes attributes = (described == null ? version : described).attributes();
        ConfigKey key = entry.key();
        long atMs = version.change().atMs();
        return new Change(
                Long.toString(version.revision()),
                Long.toString(version.revision()),
                key.dataId(),
                key.group(),
                key.group(),
                key.namespace(),
                key.namespace(),
                attributes.app(),
                shown == null ? null : shown.digest().md5Text(),
                text,
                version.change().author(),
                version.change().address(),
                version.isRemoval() ? "D" : before(entry, position) == null ? "I" : "U",
                version.gray().isEmpty() ? "formal" : "gray",
                version.gray(),
                attributes.encryptedDataKey(),
                text(json -> json.writeStringField("type", attributes.type())),
                atMs,
                atMs,
                atMs,
                atMs);
    }

    /** The version that was in force before a change, or null. */
    private static @Nullable ConfigVersion before(ConfigEntry entry, int position) {
        String gray = entry.history().get(position).gray();
        for (ConfigVersion earlier :
                entry.history().subList(position + 1, entry.history().size())) {
            if (earlier.gray().equals(gray)) {
                return earlier.isRemoval() ? null : earlier;
            }
        }
        return null;
    }

    /** The version whose content a change shows, or null. */
    private static @Nullable ConfigVersion shown(ConfigEntry entry, int position) {
        ConfigVersion before = before(entry, position);
        ConfigVersion version = entry.history().get(position);
        return before == null && !version.isRemoval() ? version : before;
    }

    /** Version 1 has one route for the list and for one change. */
    void historyOrDetail(Exchange exchange) {
        if (exchange.parameters().has("nid")) {
            historyDetail(exchange);
        } else {
            history(exchange);
        }
    }

    /** The configurations of a namespace, without their contents. */
    void ofNamespace(Exchange exchange) {
        String namespace = reader.namespace(exchange.parameters(), "tenant");
        Predicate<ConfigKey> readable = configs.readable(exchange.caller());
        exchange.continueLater(() -> {
            List<Item> items = new ArrayList<>();
            for (ConfigEntry entry : configs.all().ofNamespace(namespace)) {
                ConfigVersion current = entry.current();
                if (current != null && readable.test(entry.key())) {
                    items.add(item(entry, current, null));
                }
            }
            exchange.data(items);
        });
    }

    /** The changes of a configuration, without their contents. */
    void history(Exchange exchange) {
        ConfigEntry entry = configs.find(exchange.caller(), calls.key(exchange), exchange.action());
        Page page = Page.of(exchange.parameters(), PAGE_SIZE);
        List<Change> all = new ArrayList<>();
        if (entry != null) {
            for (int i = 0; i < entry.history().size(); i++) {
                all.add(change(entry, i, null, null));
            }
        }
        exchange.data(PageOf.of(page, all.size(), page.cut(all)));
    }

    /** One change with its content: {@code nid} is its revision; without it, the latest change. */
    void historyDetail(Exchange exchange) {
        ConfigEntry entry = configs.find(exchange.caller(), calls.key(exchange), exchange.action());
        String nid = exchange.parameters().find("nid");
        int position = -1;
        for (int i = 0; entry != null && position < 0 && i < entry.history().size(); i++) {
            if (nid == null || nid.equals(Long.toString(entry.history().get(i).revision()))) {
                position = i;
            }
        }
        if (entry == null || position < 0) {
            exchange.data(null);
            return;
        }
        int found = position;
        ConfigVersion shown = shown(entry, position);
        if (shown == null) {
            exchange.data(change(entry, found, null, null));
        } else {
            exchange.answerWhen(
                    configs.content(shown),
                    content -> exchange.data(change(entry, found, shown, new String(content, StandardCharsets.UTF_8))));
        }
    }
}
