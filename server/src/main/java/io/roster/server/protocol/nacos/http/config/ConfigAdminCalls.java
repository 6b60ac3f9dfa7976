// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.fasterxml.jackson.core.JsonGenerator;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.JsonText;
import io.roster.server.transport.http.Parameters;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of consoles and tools about configurations: details, searches and the history. Thread: any. */
final class ConfigAdminCalls {

    private static final int PAGE_SIZE = 100;

    /** In the order of the response, which has the tags and the key last. */
    private static final List<ConfigAttribute> ATTRIBUTES = ConfigAttribute.ALL.stream()
            .sorted(Comparator.comparing(
                    each -> each == ConfigAttribute.TAGS || each == ConfigAttribute.ENCRYPTED_DATA_KEY))
            .toList();

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final RouteGroups groups;
    private final FormReader reader;
    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final NacosTransferCalls transfers;
    private final NacosConfigCalls calls;

    ConfigAdminCalls(
            RouteGroups groups,
            FormReader reader,
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            NacosTransferCalls transfers,
            NacosConfigCalls calls) {
        this.groups = groups;
        this.reader = reader;
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.transfers = transfers;
        this.calls = calls;
    }

    /** A configuration, with the names of the fields in all versions of the API. The content is null in lists. */
    private static NacosJson.Fields item(ConfigEntry entry, ConfigVersion version, @Nullable JsonText content) {
        ConfigAttributes attributes = version.attributes();
        GrayVersion gray = entry.shownGray(version.gray());
        return json -> {
            json.writeStringField("id", Long.toString(entry.created()));
            name(json, entry.key());
            json.writeObjectField("content", content);
            json.writeStringField("md5", version.digest().md5Text());
            for (ConfigAttribute attribute : ATTRIBUTES) {
                json.writeStringField(attribute.nacosName(), attributes.get(attribute));
            }
            json.writeStringField("createUser", version.change().author());
            json.writeStringField("createIp", version.change().address());
            json.writeNumberField(
                    "createTime",
                    entry.history().get(entry.history().size() - 1).change().atMs());
            json.writeNumberField("modifyTime", version.change().atMs());
            json.writeStringField("grayName", gray == null ? null : gray.name());
            json.writeStringField("grayRule", gray == null ? null : GrayRuleForm.write(gray.rule()));
            if (gray != null && gray.rule().kind() == GrayRule.Kind.ADDRESS) {
                json.writeStringField("betaIps", gray.rule().expression());
            }
        };
    }

    private static void name(JsonGenerator json, ConfigKey key) throws IOException {
        json.writeStringField("dataId", key.dataId());
        json.writeStringField("group", key.group());
        json.writeStringField("groupName", key.group());
        json.writeStringField("tenant", key.namespace());
        json.writeStringField("namespaceId", key.namespace());
    }

    /** One configuration with its content. Version 1 answers with an empty body if there is none. */
    void detail(Exchange exchange) {
        detail(exchange, () -> {
            if (exchange.api() != NacosApi.VERSION_1) {
                throw NacosError.notFound("Config not exist, please publish Config first.");
            }
            exchange.text(200, "");
        });
    }

    private void detail(Exchange exchange, Runnable ifAbsent) {
        ConfigEntry entry = find(exchange);
        ConfigVersion current = entry == null ? null : entry.current();
        if (entry != null && current != null) {
            withContent(exchange, entry, current, exchange::data);
        } else {
            ifAbsent.run();
        }
    }

    /** The same for the console API, in which a missing configuration is no error. */
    void detailOrNull(Exchange exchange) {
        detail(exchange, () -> exchange.data(null));
    }

    /**
     * The answer of version 1 to a catalog.
     *
     * @param noRight whether the caller may not read the configuration
     */
    private record Catalog(int code, @Nullable String message, NacosJson.Fields data, boolean noRight) {}

    /** One configuration without its content. */
    void catalog(Exchange exchange) {
        ConfigEntry entry = find(exchange);
        ConfigVersion current = entry == null ? null : entry.current();
        if (entry == null || current == null) {
            throw NacosError.notFound("config data not exist");
        }
        exchange.data(new Catalog(200, null, item(entry, current, null), false));
    }

    /** The version for some addresses. */
    void beta(Exchange exchange) {
        beta(exchange, item -> {
            if (exchange.api() == NacosApi.VERSION_1) {
                exchange.data(new ErrorCode.Reply(200, "query beta ok", item));
            } else if (item == null) {
                throw NacosError.notFound("Config is not in beta.");
            } else {
                exchange.data(item);
            }
        });
    }

    private void beta(Exchange exchange, Consumer<NacosJson.@Nullable Fields> answer) {
        ConfigEntry entry = find(exchange);
        GrayVersion beta = entry == null ? null : entry.gray(GrayRule.BETA);
        if (entry != null && beta != null) {
            withContent(exchange, entry, beta.version(), answer);
        } else {
            answer.accept(null);
        }
    }

    /** The same for the console API. */
    void betaOrNull(Exchange exchange) {
        beta(exchange, exchange::data);
    }

    /** A gray version by its name. */
    void gray(Exchange exchange) {
        ConfigEntry entry = find(exchange);
        String name = exchange.parameters().required(GrayRuleForm.NAME);
        GrayVersion gray = entry == null ? null : entry.shownGray(name);
        if (entry == null || gray == null) {
            throw NacosError.notFound("Config gray version not found.");
        }
        withContent(exchange, entry, gray.version(), exchange::data);
    }

    private void withContent(
            Exchange exchange, ConfigEntry entry, ConfigVersion version, Consumer<? super NacosJson.Fields> answer) {
        exchange.answerDirectly(
                contentReads.contentInTurn(exchange.caller(), version),
                content -> answer.accept(item(entry, version, JsonText.of(content))));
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
            groups.answerWhenCurrent(exchange, transfers::importAll);
        } else if (parameters.flag("clone", false)) {
            groups.answerWhenCurrent(exchange, transfers::copy);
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
        ConfigSearch search = new ConfigSearch(parameters, contentReads);
        Page page = Page.of(parameters, PAGE_SIZE);
        // Not a list: a search that waits for its turn must hold little memory.
        Supplier<Stream<ConfigEntry>> candidates =
                () -> searched(exchange).filter(entry -> search.finds(entry, current(entry)));
        long largest = search.readsContents() ? lengths(candidates.get()).max().orElse(0) : 0;
        inTurn(
                exchange,
                largest,
                () -> sendPage(
                        exchange,
                        search,
                        page,
                        candidates
                                .get()
                                .filter(entry -> search.findsInContent(current(entry)))
                                .toList()));
    }

    private Stream<ConfigEntry> searched(Exchange exchange) {
        NamePattern namespaces = ConfigSearch.namespaces(exchange.parameters());
        return namespaces == null
                ? permissions.readable(exchange.caller(), reader.namespace(exchange.parameters()), exchange.action())
                : permissions
                        .readable(exchange.caller(), store.configs().all())
                        .filter(entry -> namespaces.matches(entry.key().namespace()));
    }

    private void sendPage(Exchange exchange, ConfigSearch search, Page page, List<ConfigEntry> found) {
        boolean hasContents = exchange.api() == NacosApi.VERSION_1;
        List<ConfigEntry> shown = List.copyOf(page.cut(found));
        int total = found.size();
        inTurn(exchange, hasContents ? lengths(shown.stream()).sum() : 0, () -> {
            List<NacosJson.Fields> items = shown.stream()
                    .map(entry -> item(entry, current(entry), hasContents ? search.shown(current(entry)) : null))
                    .toList();
            exchange.data(PageOf.of(page, total, items));
        });
    }

    /** Runs a step that holds this many bytes of contents at once. */
    private void inTurn(Exchange exchange, long bytes, Runnable step) {
        store.configs()
                .contents()
                .executorFor(exchange.caller().budgetName(), bytes)
                .execute(() -> exchange.guard(step));
    }

    private static LongStream lengths(Stream<ConfigEntry> entries) {
        return entries.mapToLong(entry -> current(entry).digest().length());
    }

    private static ConfigVersion current(ConfigEntry existing) {
        return Objects.requireNonNull(existing.current());
    }

    private static NacosJson.Fields change(
            ConfigEntry entry, int position, @Nullable ConfigVersion shown, @Nullable JsonText text) {
        ConfigVersion version = entry.history().get(position);
        ConfigVersion described = shown(entry, position);
        ConfigAttributes attributes = (described == null ? version : described).attributes();
        long atMs = version.change().atMs();
        return json -> {
            json.writeStringField("id", Long.toString(version.revision()));
            json.writeStringField("nid", Long.toString(version.revision()));
            name(json, entry.key());
            json.writeStringField("appName", attributes.app());
            json.writeStringField("md5", shown == null ? null : shown.digest().md5Text());
            json.writeObjectField("content", text);
            json.writeStringField("srcUser", version.change().author());
            json.writeStringField("srcIp", version.change().address());
            json.writeStringField("opType", operation(entry, position));
            json.writeStringField("publishType", version.gray().isEmpty() ? "formal" : "gray");
            json.writeStringField("grayName", version.gray());
            json.writeStringField("encryptedDataKey", attributes.encryptedDataKey());
            json.writeStringField(
                    "extInfo", object().put("type", attributes.type()).toString());
            json.writeNumberField("createTime", atMs);
            json.writeNumberField("modifyTime", atMs);
            json.writeStringField("createdTime", TIME.format(Instant.ofEpochMilli(atMs)));
            json.writeStringField("lastModifiedTime", TIME.format(Instant.ofEpochMilli(atMs)));
        };
    }

    /** Nacos's letter for a deletion, an insertion or an update. */
    private static String operation(ConfigEntry entry, int position) {
        if (entry.history().get(position).isRemoval()) {
            return "D";
        }
        return isInsertion(entry, position) ? "I" : "U";
    }

    /** Tools undo an insertion by a deletion, so a change whose predecessor was dropped must not count as one. */
    private static boolean isInsertion(ConfigEntry entry, int position) {
        ConfigVersion before = before(entry, position);
        if (before != null) {
            return before.isRemoval();
        }
        // A gray version counts as new while the history still has the configuration's first version.
        ConfigVersion version = entry.history().get(position);
        return version.gray().isEmpty()
                ? version.revision() == entry.created()
                : entry.version(entry.created()) != null;
    }

    /** The previous change of the same stable or gray version, or null if the history has none. */
    private static @Nullable ConfigVersion before(ConfigEntry entry, int position) {
        String gray = entry.history().get(position).gray();
        for (ConfigVersion earlier :
                entry.history().subList(position + 1, entry.history().size())) {
            if (earlier.gray().equals(gray)) {
                return earlier;
            }
        }
        return null;
    }

    /** The version whose content a change shows, or null. */
    private static @Nullable ConfigVersion shown(ConfigEntry entry, int position) {
        ConfigVersion shown = isInsertion(entry, position) ? entry.history().get(position) : before(entry, position);
        return shown == null || shown.isRemoval() ? null : shown;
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
        String namespace = reader.namespace(exchange.parameters());
        exchange.data(permissions
                .readable(exchange.caller(), namespace, exchange.action())
                .map(entry -> item(entry, current(entry), null))
                .toList());
    }

    /** The changes of a configuration, without their contents. */
    void history(Exchange exchange) {
        ConfigEntry entry = find(exchange);
        Page page = Page.of(exchange.parameters(), PAGE_SIZE);
        List<NacosJson.Fields> all = new ArrayList<>();
        if (entry != null) {
            for (int i = 0; i < entry.history().size(); i++) {
                all.add(change(entry, i, null, null));
            }
        }
        exchange.data(PageOf.of(page, all.size(), page.cut(all)));
    }

    /** One change with its content: {@code nid} is its revision; without it, the latest change. */
    void historyDetail(Exchange exchange) {
        ConfigEntry entry = find(exchange);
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
            exchange.answerDirectly(
                    contentReads.contentInTurn(exchange.caller(), shown),
                    content -> exchange.data(change(entry, found, shown, JsonText.of(content))));
        }
    }

    private @Nullable ConfigEntry find(Exchange exchange) {
        return permissions.find(exchange.caller(), reader.configKey(exchange), exchange.action());
    }
}
