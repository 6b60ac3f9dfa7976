// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.migration.mirror.ConfigSource;
import io.roster.server.migration.mirror.ConfigSource.Version;
import io.roster.server.migration.mirror.Source;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The configurations of a Nacos. They are read from its database, because what clients get follows a moment later. */
final class NacosConfigs implements ConfigSource {
    /** Clients of Nacos name no more in one request. */
    private static final int LISTENED_AT_ONCE = 3_000;

    private static final int MAX_VERSIONS = 100;

    /** How long the names are used again if their number is the same, where they come only with all contents. */
    private static final long LISTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NacosHttp http;
    private final Source.Listener listener;

    /** The MD5 digests of what was read. Over gRPC, only until Nacos has got them. */
    private final Map<ConfigKey, String> listened = new ConcurrentHashMap<>();

    /** Those that Nacos has called outdated. It does so for ever if a gray version is meant for this machine. */
    private final Map<ConfigKey, String> outdated = new ConcurrentHashMap<>();

    private final Map<String, Listed> listed = new ConcurrentHashMap<>();
    private volatile boolean listsNames = true;
    /** Null until it was tried. A cluster of 2.5 with its embedded database fails each time. */
    private volatile @Nullable Boolean readsGray;

    private record Listed(Set<ConfigKey> keys, long atNanos) {}

    NacosConfigs(NacosHttp http, Source.Listener listener) {
        this.http = http;
        this.listener = listener;
    }

    private String path() {
        return http.of("/v1/cs/configs", "/v3/admin/cs/config");
    }

    private List<Object> parameters(ConfigKey key) {
        return List.of(
                "dataId",
                key.dataId(),
                http.of("group", "groupName"),
                key.group(),
                http.of("tenant", "namespaceId"),
                http.tenant(key.namespace()));
    }

    private static ConfigKey key(String namespace, JsonNode named) {
        return new ConfigKey(namespace, text(named, "groupName", "group"), text(named, "dataId"));
    }

    private static Set<ConfigKey> keys(String namespace, Iterable<JsonNode> items) {
        return Streams.stream(items).map(item -> key(namespace, item)).collect(Collectors.toSet());
    }

    @Override
    public Set<ConfigKey> keys(String namespace) throws IOException {
        if (listsNames && http.api() > 1) {
            try {
                String path = http.of("/v1/cs/history/configs", "/v3/admin/cs/history/configs");
                return keys(
                        namespace,
                        NacosHttp.list(http.get(path, http.of("tenant", "namespaceId"), http.tenant(namespace)), path));
            } catch (RegistryException refusal) {
                if (refusal.code() != RegistryException.Code.NOT_FOUND || http.api() == 3) {
                    throw refusal;
                }
                listsNames = false;
            }
        }
        List<Object> search = NacosHttp.with(parameters(new ConfigKey(namespace, "", "")), "search", "accurate");
        int count = http.change("GET", path(), search, "pageNo", 1, "pageSize", 1)
                .path("totalCount")
                .asInt(-1);
        Listed known = listed.get(namespace);
        if (known == null || known.keys().size() != count || System.nanoTime() - known.atNanos() > LISTED_NANOS) {
            known = new Listed(keys(namespace, http.pages(path(), "pageItems", search.toArray())), System.nanoTime());
            listed.put(namespace, known);
        }
        return known.keys();
    }

    @Override
    public Map<String, Version> read(ConfigKey key) throws IOException {
        JsonNode main = find(path(), key, "show", "all");
        JsonNode beta = findGray(key);
        listened.put(key, text(main, "md5"));
        Map<String, Version> versions = new HashMap<>();
        if (main.has("content")) {
            Version version = version(main, null);
            if (!version.attributes().encryptedDataKey().isEmpty()
                    && !ContentDigest.of(version.bytes()).md5Text().equals(text(main, "md5"))) {
                throw RegistryException.precondition(
                        "a plug-in of Nacos has decrypted it, but its clients need it encrypted");
            }
            versions.put("", version);
        } else {
            listed.computeIfPresent(
                    key.namespace(), (same, known) -> known.keys().contains(key) ? null : known);
        }
        if (beta.has("content")) {
            String addresses =
                    beta.has("betaIps") ? text(beta, "betaIps") : text(NacosHttp.parse(text(beta, "grayRule")), "expr");
            versions.put(GrayRule.BETA, version(beta, GrayRule.addresses(addresses)));
        }
        return versions;
    }

    private JsonNode findGray(ConfigKey key) throws IOException {
        try {
            if (hasGray()) {
                JsonNode beta = find(http.of(path(), path() + "/beta"), key, "beta", true);
                readsGray = true;
                return beta;
            }
        } catch (RegistryException failure) {
            if (Boolean.TRUE.equals(readsGray) || !failure.text().contains("query beta data error")) {
                throw failure;
            }
            readsGray = false;
        }
        return NacosLink.body();
    }

    /** False if its gray versions cannot be read. */
    boolean hasGray() {
        return !Boolean.FALSE.equals(readsGray);
    }

    /** Without a content if there is none. */
    private JsonNode find(String path, ConfigKey key, Object... more) throws IOException {
        try {
            return http.change("GET", path, parameters(key), more);
        } catch (RegistryException refusal) {
            if (refusal.code() == RegistryException.Code.NOT_FOUND
                    && refusal.text().contains("Config ")) {
                return NacosLink.body();
            }
            throw refusal;
        }
    }

    private static Version version(JsonNode config, @Nullable GrayRule rule) {
        String type = text(config, "type");
        return new Version(
                text(config, "content"),
                new ConfigAttributes(
                        type.isEmpty() ? ConfigAttributes.DEFAULT_TYPE : type,
                        text(config, "appName"),
                        text(config, "configTags"),
                        text(config, "desc"),
                        text(config, "use"),
                        text(config, "effect"),
                        text(config, "schema"),
                        text(config, "encryptedDataKey")),
                rule,
                change(config));
    }

    private static ConfigChange change(JsonNode config) {
        long atMs;
        try {
            atMs = config.has("modifyTime")
                    ? config.path("modifyTime").asLong()
                    : OffsetDateTime.parse(text(config, "lastModifiedTime"))
                            .toInstant()
                            .toEpochMilli();
        } catch (DateTimeParseException none) {
            atMs = config.path("lastModifiedTime").asLong();
        }
        return new ConfigChange(text(config, "srcUser", "createUser"), text(config, "srcIp", "createIp"), "", atMs);
    }

    @Override
    public boolean knows(String gray, GrayRule rule) {
        return hasGray() && gray.equals(GrayRule.BETA) && rule.kind() == GrayRule.Kind.ADDRESS;
    }

    @Override
    public void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced)
            throws IOException {
        if (version == null) {
            http.call(
                    "DELETE",
                    gray.isEmpty() ? path() : http.of(path(), path() + "/beta"),
                    Map.of(),
                    gray.isEmpty() ? parameters(key) : NacosHttp.with(parameters(key), "beta", true));
            return;
        }
        GrayRule rule = version.rule();
        Map<String, String> headers = rule != null
                ? Map.of("betaIps", ConfigRules.inOneLine(rule.expression()))
                : replaced == null
                        ? Map.of()
                        : Map.of("casMd5", ContentDigest.of(replaced.bytes()).md5Text());
        ConfigAttributes attributes = version.attributes();
        http.call(
                "POST",
                path(),
                headers,
                NacosHttp.with(
                        parameters(key),
                        "content",
                        version.content(),
                        "type",
                        attributes.type(),
                        "appName",
                        attributes.app(),
                        http.of("config_tags", "configTags"),
                        attributes.tags(),
                        "desc",
                        attributes.description(),
                        "use",
                        attributes.use(),
                        "effect",
                        attributes.effect(),
                        "schema",
                        attributes.schema(),
                        "encryptedDataKey",
                        attributes.encryptedDataKey()));
    }

    private JsonNode changes(ConfigKey key, int most) throws IOException {
        return http.change(
                "GET",
                http.of("/v1/cs/history", "/v3/admin/cs/history/list"),
                parameters(key),
                "search",
                "accurate",
                "pageNo",
                1,
                "pageSize",
                most);
    }

    @Override
    public int countVersions(ConfigKey key) throws IOException {
        return changes(key, 1).path("totalCount").asInt();
    }

    /** A change has the content before it, so the next older change says who has written that content. */
    @Override
    public List<Version> history(ConfigKey key, int maxLength) throws IOException {
        List<JsonNode> changes = Streams.stream(changes(key, MAX_VERSIONS).path("pageItems"))
                .filter(each -> !text(each, "publishType").equals("gray"))
                .limit(MAX_VERSIONS)
                .toList();
        List<Version> versions = new ArrayList<>();
        int length = 0;
        for (int i = 0; i < changes.size(); i++) {
            if (!text(changes.get(i), "opType").startsWith("I")) {
                String content = text(
                        http.change(
                                "GET",
                                http.of("/v1/cs/history", "/v3/admin/cs/history"),
                                parameters(key),
                                "nid",
                                text(changes.get(i), "id")),
                        "content");
                length += content.length();
                if (length > maxLength) {
                    break;
                }
                versions.add(new Version(
                        content,
                        ConfigAttributes.NONE,
                        null,
                        change(changes.get(Math.min(i + 1, changes.size() - 1)))));
            }
        }
        return versions;
    }

    void onPush(String namespace, String type, JsonNode body) {
        List<String> watched = Splitter.on('+').splitToList(text(body, "groupKey"));
        if (type.equals("ConfigChangeNotifyRequest")) {
            listener.onConfig(key(namespace, body));
        } else if (watched.size() > 1) {
            listener.onConfig(new ConfigKey(namespace, watched.get(1), watched.get(0)));
        }
    }

    Set<String> namespacesToListen() {
        return listened.keySet().stream().map(ConfigKey::namespace).collect(Collectors.toSet());
    }

    /** Asks for pushes about what was read since the last call. */
    void listen(String namespace, NacosLink link) throws IOException {
        Map<ConfigKey, String> batch = new HashMap<>();
        listened.entrySet().stream()
                .filter(each -> each.getKey().namespace().equals(namespace))
                .limit(LISTENED_AT_ONCE)
                .forEach(each -> batch.put(each.getKey(), each.getValue()));
        ObjectNode request = NacosLink.body().put("listen", true);
        batch.forEach((key, md5) -> request.withArray("configListenContexts")
                .addObject()
                .put("dataId", key.dataId())
                .put("group", key.group())
                .put("tenant", http.tenant(namespace))
                .put("md5", md5));
        JsonNode changed = link.call("ConfigBatchListenRequest", request).path("changedConfigs");
        batch.forEach(listened::remove);
        onOutdated(batch, keys(namespace, changed));
    }

    /** Asks version 1 which of all have changed. */
    void poll() throws IOException {
        for (List<ConfigKey> keys : Iterables.partition(listened.keySet(), LISTENED_AT_ONCE)) {
            Map<ConfigKey, String> batch = Maps.toMap(keys, key -> listened.getOrDefault(key, ""));
            String names = batch.entrySet().stream()
                    .map(each -> entry(each.getKey(), each.getValue()))
                    .collect(Collectors.joining());
            String answer = http.call(
                            "POST",
                            path() + "/listener",
                            Map.of("Long-Pulling-Timeout", "10000", "Long-Pulling-Timeout-No-Hangup", "true"),
                            List.of("Listening-Configs", names))
                    .asText();
            Set<ConfigKey> changed = new HashSet<>();
            for (String entry : Splitter.on('\1').split(URLDecoder.decode(answer.strip(), StandardCharsets.UTF_8))) {
                List<String> parts = Splitter.on('\2').splitToList(entry);
                if (parts.size() > 1) {
                    changed.add(new ConfigKey(
                            NacosHttp.namespace(parts.size() > 2 ? parts.get(2) : ""), parts.get(1), parts.get(0)));
                }
            }
            onOutdated(batch, changed);
        }
    }

    private String entry(ConfigKey key, String md5) {
        String tenant = http.tenant(key.namespace());
        return key.dataId() + '\2' + key.group() + '\2' + md5 + (tenant.isEmpty() ? "" : '\2' + tenant) + '\1';
    }

    private void onOutdated(Map<ConfigKey, String> batch, Set<ConfigKey> changed) {
        batch.forEach((key, md5) -> {
            if (!changed.contains(key)) {
                outdated.remove(key);
            } else if (!md5.equals(outdated.put(key, md5))) {
                listener.onConfig(key);
            }
        });
    }
}
