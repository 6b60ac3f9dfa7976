// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.config.Steps;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Trace;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The configurations of a Nacos. They are read from its database, because what clients get follows a moment later.
 *
 * <p>From 2.0 to 2.5.0 the default namespace has two tenants: the empty one, and {@code public} for the gRPC clients that
 * name it. Both are read, and a configuration is written where it is.
 */
final class NacosConfigs implements ConfigReader {
    /** Clients of Nacos name no more in one request. */
    private static final int LISTENED_AT_ONCE = 3_000;

    private static final int MAX_VERSIONS = 100;

    /** How long the names are used again if their number is the same, where they come only with all contents. */
    private static final long LISTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final String PUBLIC = ServiceName.DEFAULT_NAMESPACE;
    private static final int MAX_ROWS = 200_000;

    private final NacosHttp http;
    private final NacosLink.Pool links;
    private final SourceReader.Listener listener;

    /** The MD5 digests of what was read. Over gRPC, only until Nacos has got them. */
    private final Map<Row, String> listened = new ConcurrentHashMap<>();

    /** Those that Nacos has called outdated. It does so for ever if a gray version is meant for this machine. */
    private final Map<Row, String> outdated = new ConcurrentHashMap<>();

    /** The tenants in which a configuration is created, if it was last seen or listened to in the tenant {@code public}. */
    private final Cache<ConfigKey, List<Row>> homes =
            CacheBuilder.newBuilder().maximumSize(MAX_ROWS).build();

    /** Saves reading the history of a configuration that has not changed. */
    private final Cache<Row, Times> times =
            CacheBuilder.newBuilder().maximumSize(MAX_ROWS).build();

    /** The names of gray versions that were looked up, by the entries of the history. */
    private final Cache<Entry, String> grayNames =
            CacheBuilder.newBuilder().maximumSize(MAX_ROWS).build();

    /** By tenant. */
    private final Map<String, Listed> listed = new ConcurrentHashMap<>();

    private volatile boolean listsNames = true;
    /** Null until it was tried. A cluster of 2.5 with its embedded database fails each time. */
    private volatile @Nullable Boolean readsGray;

    private record Listed(Set<ConfigKey> keys, long atNanos) {}

    /**
     * When a configuration was last changed, by gray name.
     *
     * @param versionsHash identifies the versions for which the history was read
     */
    private record Times(int versionsHash, Map<String, Long> atMs) {}

    /** A configuration in one tenant. */
    private record Row(ConfigKey key, String tenant) {}

    /** One change in the history. A restored database uses an ID again. */
    private record Entry(String id, long atMs) {}

    NacosConfigs(NacosHttp http, NacosLink.Pool links, SourceReader.Listener listener) {
        this.http = http;
        this.links = links;
        this.listener = listener;
    }

    private String path() {
        return http.of("/v1/cs/configs", "/v3/admin/cs/config");
    }

    private boolean hasTwoDefaultTenants() {
        return http.api() == 2 && http.isBefore(2, 5, 1);
    }

    private List<String> tenants(String namespace) {
        return namespace.equals(PUBLIC) && hasTwoDefaultTenants()
                ? List.of("", PUBLIC)
                : List.of(http.tenant(namespace));
    }

    private List<Row> rows(ConfigKey key) {
        return tenants(key.namespace()).stream()
                .map(tenant -> new Row(key, tenant))
                .toList();
    }

    private List<Row> homes(ConfigKey key) {
        return Objects.requireNonNullElse(homes.getIfPresent(key), rows(key).subList(0, 1));
    }

    /** A client of Nacos listens to a configuration, which may not exist yet. */
    void onListener(ConfigKey key, String tenant) {
        if (tenant.equals(PUBLIC) && hasTwoDefaultTenants()) {
            homes.asMap().putIfAbsent(key, rows(key));
        }
    }

    private List<Object> parameters(Row row) {
        return List.of(
                "dataId",
                row.key().dataId(),
                http.of("group", "groupName"),
                row.key().group(),
                http.of("tenant", "namespaceId"),
                row.tenant());
    }

    private static ConfigKey key(String namespace, JsonNode named) {
        return new ConfigKey(namespace, text(named, "groupName", "group"), text(named, "dataId"));
    }

    private static Set<ConfigKey> keys(String namespace, Iterable<JsonNode> items) {
        return Streams.stream(items).map(item -> key(namespace, item)).collect(Collectors.toSet());
    }

    @Override
    public Set<ConfigKey> keys(String namespace) throws IOException {
        Set<ConfigKey> all = new HashSet<>();
        for (String tenant : tenants(namespace)) {
            all.addAll(keysOfTenant(tenant));
        }
        return all;
    }

    private Set<ConfigKey> keysOfTenant(String tenant) throws IOException {
        String namespace = NacosHttp.namespace(tenant);
        // This route takes both default tenants for the empty one.
        if (listsNames && http.api() > 1 && tenant.equals(http.tenant(namespace))) {
            try {
                String path = http.of("/v1/cs/history/configs", "/v3/admin/cs/history/configs");
                return keys(namespace, NacosHttp.list(http.get(path, http.of("tenant", "namespaceId"), tenant), path));
            } catch (RegistryException refusal) {
                if (refusal.code() != RegistryException.Code.NOT_FOUND || http.api() == 3) {
                    throw refusal;
                }
                listsNames = false;
            }
        }
        List<Object> search =
                NacosHttp.with(parameters(new Row(new ConfigKey(namespace, "", ""), tenant)), "search", "accurate");
        int count = http.change("GET", path(), search, "pageNo", 1, "pageSize", 1)
                .path("totalCount")
                .asInt(-1);
        Listed known = listed.get(tenant);
        if (known == null || known.keys().size() != count || System.nanoTime() - known.atNanos() > LISTED_NANOS) {
            known = new Listed(keys(namespace, http.pages(path(), "pageItems", search.toArray())), System.nanoTime());
            listed.put(tenant, known);
        }
        return known.keys();
    }

    @Override
    public Map<String, Version> read(ConfigKey key) throws IOException {
        return readRows(key).values().stream().findFirst().orElse(Map.of());
    }

    /** The versions in each tenant that has any; ABORTED if its clients get different ones. */
    private Map<Row, Map<String, Version>> readRows(ConfigKey key) throws IOException {
        Map<Row, Map<String, Version>> all = new LinkedHashMap<>();
        for (Row row : rows(key)) {
            Map<String, Version> versions = readRow(row);
            if (!versions.isEmpty()) {
                all.put(row, versions);
            }
        }
        if (all.values().stream()
                        .map(versions -> Maps.transformValues(versions, NacosConfigs::served))
                        .distinct()
                        .count()
                > 1) {
            throw RegistryException.aborted("Nacos has it with different content under the tenant public and"
                    + " the empty tenant. Make the two equal, or delete one");
        }
        if (hasTwoDefaultTenants() && all.containsKey(new Row(key, PUBLIC))) {
            homes.put(key, List.copyOf(all.keySet()));
        } else if (!all.isEmpty()) {
            homes.invalidate(key);
        }
        return all;
    }

    /** What decides the response to a client. */
    private static List<String> served(@Nullable Version version) {
        if (version == null) {
            return List.of();
        }
        GrayRule rule = version.rule();
        return List.of(version.content(), rule == null ? version.attributes().encryptedDataKey() : rule.expression());
    }

    private Map<String, Version> readRow(Row row) throws IOException {
        JsonNode main = find(path(), row, "show", "all");
        JsonNode beta = findGray(row);
        // A listener of the mirror must not pass for a client that uses the second tenant.
        if (main.has("content") || row.tenant().equals(http.tenant(row.key().namespace()))) {
            listened.put(row, text(main, "md5"));
        }
        Map<String, Version> versions = new HashMap<>();
        if (main.has("content")) {
            Version version = version(main, null);
            if (!version.attributes().encryptedDataKey().isEmpty()
                    && !md5(version).equals(text(main, "md5"))) {
                throw RegistryException.precondition(
                        "a plug-in of Nacos has decrypted it, but its clients need it encrypted");
            }
            versions.put("", version);
        } else {
            listed.computeIfPresent(row.tenant(), (same, known) -> known.keys().contains(row.key()) ? null : known);
        }
        if (beta.has("content")) {
            String addresses =
                    beta.has("betaIps") ? text(beta, "betaIps") : text(NacosHttp.parse(text(beta, "grayRule")), "expr");
            versions.put(GrayRule.BETA, version(beta, GrayRule.addresses(addresses)));
        }
        return versions.isEmpty() ? versions : withTimesOfHistory(row, versions);
    }

    /**
     * Since 2.4, the database sets the time of a configuration, so it is hours off unless the JDBC URL names the database's
     * time zone. Nacos itself sets the times in the history. The former only remains for a version whose history has expired.
     */
    private Map<String, Version> withTimesOfHistory(Row row, Map<String, Version> versions) throws IOException {
        Times known = times.getIfPresent(row);
        if (known == null || known.versionsHash() != versions.hashCode()) {
            Map<String, Long> newest = new HashMap<>();
            for (JsonNode each : latestChanges(row)) {
                // Nacos 3 does not list the names of gray versions, and only the beta version is synchronized.
                String name = text(each, "grayName").isEmpty() ? GrayRule.BETA : text(each, "grayName");
                newest.putIfAbsent(isGray(each) ? name : "", change(each).atMs());
            }
            known = new Times(versions.hashCode(), Map.copyOf(newest));
            times.put(row, known);
        }
        Map<String, Long> atMs = known.atMs();
        versions.replaceAll((gray, version) -> {
            ConfigChange own = version.change();
            return new Version(
                    version.content(),
                    version.attributes(),
                    version.rule(),
                    new ConfigChange(own.author(), own.address(), "", atMs.getOrDefault(gray, own.atMs())));
        });
        return versions;
    }

    private JsonNode findGray(Row row) throws IOException {
        try {
            if (hasGray()) {
                JsonNode beta = find(http.of(path(), path() + "/beta"), row, "beta", true);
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
    private JsonNode find(String path, Row row, Object... more) throws IOException {
        try {
            return http.change("GET", path, parameters(row), more);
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
                ConfigAttributes.of(attribute -> attribute == ConfigAttribute.TYPE && type.isEmpty()
                        ? ConfigAttributes.DEFAULT_TYPE
                        : text(config, attribute.nacosName())),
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

    /** Whether the history has the changes of gray versions. Nothing else shows those that select clients by tag. */
    boolean logsGrays() {
        return !http.isBefore(2, 5, 0);
    }

    @Override
    public Set<String> unreadableGrays(ConfigKey key) throws IOException {
        Set<String> existing = new TreeSet<>();
        for (Row row : logsGrays() ? homes(key) : List.<Row>of()) {
            Set<String> seen = new HashSet<>();
            for (JsonNode change : Iterables.filter(latestChanges(row), NacosConfigs::isGray)) {
                String name = grayName(row, change);
                if (seen.add(name) && !text(change, "opType").startsWith("D")) {
                    existing.add(name);
                }
            }
        }
        existing.removeIf(
                name -> name.isEmpty() || Steps.isRolloutName(name) || (name.equals(GrayRule.BETA) && hasGray()));
        return existing;
    }

    /** Nacos 3 has it only in the details of a change. */
    private String grayName(Row row, JsonNode change) throws IOException {
        if (change.has("grayName")) {
            return text(change, "grayName");
        }
        Entry entry = new Entry(text(change, "id"), change(change).atMs());
        String name = grayNames.getIfPresent(entry);
        if (name == null) {
            name = text(details(row, change), "grayName");
            grayNames.put(entry, name);
        }
        return name;
    }

    /** See {@link SourceWriter#write}. */
    void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced) throws IOException {
        if (version != null && !version.attributes().encryptedDataKey().isEmpty() && http.isBefore(2, 1, 0)) {
            throw RegistryException.precondition(
                    "Nacos cannot store the key of an encrypted configuration before version 2.1");
        }
        // Nacos has no condition for creating, deleting or gray versions, and version 1 has none at all.
        Map<Row, Map<String, Version>> present = readRows(key);
        List<String> now =
                served(present.values().stream().findFirst().orElse(Map.of()).get(gray));
        if (!now.equals(served(replaced)) && !now.equals(served(version))) {
            throw RegistryException.aborted("it has changed in Nacos since it was read");
        }
        for (Row row : present.isEmpty() ? homes(key) : present.keySet()) {
            Version former =
                    gray.isEmpty() ? present.getOrDefault(row, Map.of()).get(gray) : null;
            if (version == null) {
                delete(row, gray);
            } else if (hasTwoDefaultTenants()) {
                publishOverGrpc(row, gray, version, former);
            } else if (gray.isEmpty() && http.api() == 3 && http.isNacos()) {
                publishKeepingAttributes(row, version, former);
            } else {
                publishOverHttp(row, version, former);
            }
        }
    }

    private void delete(Row row, String gray) throws IOException {
        if (gray.isEmpty()) {
            http.change("DELETE", path(), parameters(row));
        } else {
            http.change("DELETE", http.of(path(), path() + "/beta"), parameters(row), "beta", true);
        }
    }

    /** It reaches both default tenants. The HTTP route also ignores the condition and the key before version 2.3. */
    private void publishOverGrpc(Row row, String gray, Version version, @Nullable Version former) throws IOException {
        ObjectNode request = NacosLink.body()
                .put("dataId", row.key().dataId())
                .put("group", row.key().group())
                .put("tenant", row.tenant())
                .put("content", version.content());
        // With a condition, 2.1 keeps the former key.
        if (former != null
                && former.attributes()
                        .encryptedDataKey()
                        .equals(version.attributes().encryptedDataKey())) {
            request.put("casMd5", md5(former));
        }
        ObjectNode additions = request.putObject("additionMap");
        attributes(version).forEach(additions::put);
        betaIps(version).forEach(additions::put);
        links.link(row.key().namespace()).call("ConfigPublishRequest", request);
        // With its embedded database, 2.1 reports success also if the condition has failed.
        if (!served(readRow(row).get(gray)).equals(served(version))) {
            throw RegistryException.aborted(
                    "Nacos accepted the change, but returns different content or a different key");
        }
    }

    /** See {@link HiddenAttributes}. A deleted configuration gets them back if it returns with the same content. */
    private void publishKeepingAttributes(Row row, Version version, @Nullable Version former) throws IOException {
        if (former == null) {
            publishOverHttp(row, HiddenAttributes.restore(version, lastChange(row, version)), null);
            return;
        }
        publishOverHttp(row, version, former);
        Version complete = HiddenAttributes.restore(version, lastChange(row, former));
        if (!complete.attributes().equals(version.attributes())) {
            publishOverHttp(row, complete, version);
        }
    }

    /** The newest entry of the history; empty unless it has replaced or deleted this content. */
    private JsonNode lastChange(Row row, Version replaced) throws IOException {
        List<JsonNode> changes = mainChanges(row);
        JsonNode last = changes.isEmpty() ? NacosLink.body() : details(row, changes.get(0));
        return text(last, "content").equals(replaced.content()) ? last : NacosLink.body();
    }

    private void publishOverHttp(Row row, Version version, @Nullable Version former) throws IOException {
        List<Object> form = new ArrayList<>(NacosHttp.with(parameters(row), "content", version.content()));
        attributes(version).forEach((name, value) -> Collections.addAll(form, name, value));
        http.call("POST", path(), former == null ? betaIps(version) : Map.of("casMd5", md5(former)), form);
    }

    private static String md5(Version version) {
        return ContentDigest.of(version.bytes()).md5Text();
    }

    private static Map<String, String> betaIps(Version version) {
        GrayRule rule = version.rule();
        return rule == null ? Map.of() : Map.of("betaIps", ConfigRules.inOneLine(rule.expression()));
    }

    private Map<String, String> attributes(Version version) {
        String tags = http.of("config_tags", "configTags");
        return ConfigAttribute.ALL.stream()
                .collect(ImmutableMap.toImmutableMap(
                        attribute -> attribute == ConfigAttribute.TAGS ? tags : attribute.nacosName(),
                        version.attributes()::get));
    }

    private JsonNode changes(Row row, int most) throws IOException {
        return http.change(
                "GET",
                http.of("/v1/cs/history", "/v3/admin/cs/history/list"),
                parameters(row),
                "search",
                "accurate",
                "pageNo",
                1,
                "pageSize",
                most);
    }

    @Override
    public int countVersions(ConfigKey key) throws IOException {
        return changes(homes(key).get(0), 1).path("totalCount").asInt();
    }

    /** A change has the content before it, so the next older change says who has written that content. */
    @Override
    public List<Version> history(ConfigKey key, int maxLength) throws IOException {
        Row row = homes(key).get(0);
        List<JsonNode> changes = mainChanges(row);
        List<Version> versions = new ArrayList<>();
        int length = 0;
        for (int i = 0; i < changes.size(); i++) {
            if (!text(changes.get(i), "opType").startsWith("I")) {
                String content = content(row, changes.get(i));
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

    /** The newest first. */
    private List<JsonNode> mainChanges(Row row) throws IOException {
        return latestChanges(row).stream().filter(each -> !isGray(each)).toList();
    }

    /** The newest first, with those of gray versions. */
    private List<JsonNode> latestChanges(Row row) throws IOException {
        return Streams.stream(NacosHttp.list(changes(row, MAX_VERSIONS).path("pageItems"), "a history"))
                .limit(MAX_VERSIONS)
                .toList();
    }

    private static boolean isGray(JsonNode change) {
        return text(change, "publishType").equals("gray");
    }

    private String content(Row row, JsonNode change) throws IOException {
        return text(details(row, change), "content");
    }

    private JsonNode details(Row row, JsonNode change) throws IOException {
        return http.change(
                "GET", http.of("/v1/cs/history", "/v3/admin/cs/history"), parameters(row), "nid", text(change, "id"));
    }

    /** With two tenants, it is deleted only if both histories that exist end with a deletion. */
    @Override
    public @Nullable Trace trace(ConfigKey key, String gray, String content) throws IOException {
        if (!gray.isEmpty()) {
            return null;
        }
        boolean hadContent = false;
        List<JsonNode> newest = new ArrayList<>();
        for (Row row : rows(key)) {
            List<JsonNode> changes = mainChanges(row);
            changes.stream().limit(1).forEach(newest::add);
            for (int i = 0; i < changes.size() && !hadContent; i++) {
                hadContent = content(row, changes.get(i)).equals(content);
            }
        }
        boolean isDeleted =
                newest.stream().allMatch(each -> text(each, "opType").startsWith("D"));
        return new Trace(
                hadContent,
                isDeleted
                        ? newest.stream()
                                .map(each -> change(each).atMs())
                                .max(Long::compare)
                                .orElse(null)
                        : null);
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
        return listened.keySet().stream().map(row -> row.key().namespace()).collect(Collectors.toSet());
    }

    /** Asks for pushes about what was read since the last call. */
    void listen(String namespace) throws IOException {
        Map<Row, String> batch = new HashMap<>();
        listened.entrySet().stream()
                .filter(each -> each.getKey().key().namespace().equals(namespace))
                .limit(LISTENED_AT_ONCE)
                .forEach(each -> batch.put(each.getKey(), each.getValue()));
        ObjectNode request = NacosLink.body().put("listen", true);
        batch.forEach((row, md5) -> request.withArray("configListenContexts")
                .addObject()
                .put("dataId", row.key().dataId())
                .put("group", row.key().group())
                .put("tenant", row.tenant())
                .put("md5", md5));
        JsonNode changed =
                links.link(namespace).call("ConfigBatchListenRequest", request).path("changedConfigs");
        batch.forEach(listened::remove);
        onOutdated(batch, keys(namespace, changed));
    }

    /** Asks version 1 which configurations have changed. It checks the permission for the tenant that a request names. */
    void poll(String namespace) throws IOException {
        Set<Row> all =
                Sets.filter(listened.keySet(), row -> row.key().namespace().equals(namespace));
        for (List<Row> rows : Iterables.partition(all, LISTENED_AT_ONCE)) {
            Map<Row, String> batch = Maps.toMap(rows, row -> listened.getOrDefault(row, ""));
            String names = batch.entrySet().stream()
                    .map(each -> entry(each.getKey(), each.getValue()))
                    .collect(Collectors.joining());
            String answer = http.call(
                            "POST",
                            path() + "/listener",
                            Map.of("Long-Pulling-Timeout", "10000", "Long-Pulling-Timeout-No-Hangup", "true"),
                            List.of("Listening-Configs", names, "tenant", http.tenant(namespace)))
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

    private static String entry(Row row, String md5) {
        ConfigKey key = row.key();
        String tenant = row.tenant();
        return key.dataId() + '\2' + key.group() + '\2' + md5 + (tenant.isEmpty() ? "" : '\2' + tenant) + '\1';
    }

    private void onOutdated(Map<Row, String> batch, Set<ConfigKey> changed) {
        batch.forEach((row, md5) -> {
            if (!changed.contains(row.key())) {
                outdated.remove(row);
            } else if (!md5.equals(outdated.put(row, md5))) {
                listener.onConfig(row.key());
            }
        });
    }
}
