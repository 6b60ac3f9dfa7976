// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.roster;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListConfigsResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.admin.configs.ConfigDecoder;
import io.roster.server.admin.configs.ConfigEncoder;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.storage.format.AttributeFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configurations of another Roster. Each group has a stream that reports its changes. */
final class RosterConfigs implements ConfigReader {

    private static final AttributeFields OF_VERSION = new AttributeFields(Configuration.getDescriptor());
    private static final AttributeFields OF_PUBLISH = new AttributeFields(PublishConfigRequest.getDescriptor());
    private static final int PAGE = 1_000;

    private final RosterLink link;
    private final SourceLoad load;
    private final SourceReader.Listener listener;
    private final Set<ConfigKey> watchedGroups = ConcurrentHashMap.newKeySet();

    /** The revisions that were read, by configuration and gray version. */
    private final Map<ConfigKey, Map<String, Long>> revisions = new ConcurrentHashMap<>();

    RosterConfigs(RosterLink link, SourceLoad load, SourceReader.Listener listener) {
        this.link = link;
        this.load = load;
        this.listener = listener;
    }

    private static ConfigKey key(Configuration config) {
        return new ConfigKey(
                config.getKey().getNamespace(),
                config.getKey().getGroup(),
                config.getKey().getDataId());
    }

    @Override
    public Set<ConfigKey> keys(String namespace) throws IOException {
        Set<ConfigKey> all = new HashSet<>();
        ListConfigsRequest.Builder request =
                ListConfigsRequest.newBuilder().setNamespace(namespace).setPageSize(PAGE);
        int pages = 0;
        do {
            ListConfigsResponse page = link.call(ConfigGrpc.getListMethod(), request.build());
            page.getConfigsList().forEach(each -> all.add(key(each)));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty() && ++pages < PAGE);
        return all;
    }

    private ConfigHistoryResponse versions(ConfigKey key) throws IOException {
        return link.call(
                ConfigGrpc.getHistoryMethod(),
                ConfigHistoryRequest.newBuilder().setKey(ConfigEncoder.key(key)).build());
    }

    @Override
    public Map<String, Version> read(ConfigKey key) throws IOException {
        if (watchedGroups.add(new ConfigKey(key.namespace(), key.group(), ""))) {
            ConfigSelector.Builder group = ConfigSelector.newBuilder()
                    .setNamespace(key.namespace())
                    .setGroup(key.group())
                    .setPrefix(true);
            ConfigGrpc.newStub(link.authenticated())
                    .watch(
                            WatchConfigsRequest.newBuilder()
                                    .addSelectors(group)
                                    .setObserver(true)
                                    .build(),
                            link.observer(event -> {
                                if (event.hasConfig()) {
                                    load.onPush();
                                    listener.onConfig(key(event.getConfig()));
                                }
                            }));
        }
        ConfigHistoryResponse all = versions(key);
        List<Configuration> inForce = Stream.concat(
                        all.getGraysList().stream(), ofAllClients(all).limit(1).filter(each -> !each.getRemoved()))
                .toList();
        Map<String, Version> versions = new HashMap<>();
        for (Configuration each : inForce) {
            versions.put(each.getGray(), version(key, each));
        }
        revisions.compute(
                key,
                (same, before) -> inForce.isEmpty()
                        ? null
                        : inForce.stream()
                                .collect(Collectors.toMap(
                                        Configuration::getGray, Configuration::getRevision, Math::max)));
        return versions;
    }

    private static Stream<Configuration> ofAllClients(ConfigHistoryResponse all) {
        return all.getVersionsList().stream().filter(each -> each.getGray().isEmpty());
    }

    private Version version(ConfigKey key, Configuration known) throws IOException {
        String content = link.call(
                        ConfigGrpc.getGetMethod(),
                        GetConfigRequest.newBuilder()
                                .setKey(ConfigEncoder.key(key))
                                .setRevision(known.getRevision())
                                .build())
                .getContent();
        return new Version(
                content,
                OF_VERSION.values(known),
                known.hasRule() ? ConfigDecoder.rule(known.getGray(), known.getRule()) : null,
                new ConfigChange(known.getAuthor(), known.getAddress(), "", known.getChangedAtMs()));
    }

    @Override
    public boolean knows(String gray, GrayRule rule) {
        return true;
    }

    /** See {@link SourceWriter#write}. */
    void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced) throws IOException {
        long expected = revisions.getOrDefault(key, Map.of()).getOrDefault(gray, 0L);
        // Fixed text: the stored history of configurations has it.
        String message = "copied by a mirror";
        if (version == null) {
            link.call(
                    ConfigGrpc.getDeleteMethod(),
                    DeleteConfigRequest.newBuilder()
                            .setKey(ConfigEncoder.key(key))
                            .setGray(gray)
                            .setMessage(message)
                            .setExpectedRevision(expected)
                            .build());
            return;
        }

        PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder()
                .setKey(ConfigEncoder.key(key))
                .setGray(gray)
                .setContent(version.content())
                .setMessage(message)
                .setExpectedRevision(expected)
                .setForce(true);
        OF_PUBLISH.write(request, version.attributes()::get);
        GrayRule rule = version.rule();
        link.call(
                ConfigGrpc.getPublishMethod(),
                (rule == null ? request : request.setRule(ConfigEncoder.rule(rule))).build());
    }

    @Override
    public Trace trace(ConfigKey key, String gray, String content) throws IOException {
        String md5 = ContentDigest.of(content.getBytes(StandardCharsets.UTF_8)).md5Text();
        // Deleting a configuration also deletes its gray versions.
        List<Configuration> history = versions(key).getVersionsList().stream()
                .filter(each -> each.getGray().equals(gray) || (each.getGray().isEmpty() && each.getRemoved()))
                .toList();
        return new Trace(
                history.stream()
                        .anyMatch(each -> !each.getRemoved() && each.getMd5().equals(md5)),
                !history.isEmpty() && history.get(0).getRemoved()
                        ? (Long) history.get(0).getChangedAtMs()
                        : null);
    }

    @Override
    public int countVersions(ConfigKey key) throws IOException {
        return versions(key).getVersionsCount();
    }

    @Override
    public List<Version> history(ConfigKey key, int maxLength) throws IOException {
        List<Version> history = new ArrayList<>();
        long length = 0;
        for (Configuration each : ofAllClients(versions(key))
                .filter(version -> !version.getRemoved())
                .limit(100)
                .toList()) {
            length += each.getLength();
            if (length > maxLength) {
                break;
            }
            history.add(version(key, each));
        }
        return history;
    }
}
