// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListConfigsResponse;
import io.roster.proto.v1.ListDeletedConfigsResponse;
import io.roster.proto.v1.SearchConfigsRequest;
import io.roster.proto.v1.SearchConfigsResponse;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The calls of the Config service that list configurations. Thread: any. */
public final class ConfigListCalls {

    /** For all calls that look through many configurations or listeners: an event loop would do nothing else meanwhile. */
    public static final Purpose SEARCHES = new Purpose("config-searches", "searches", 2, 1_000);

    private static final int MAX_PAGE = 1_000;

    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final Lane searches;

    public ConfigListCalls(ConfigStore store, ConfigPermissions permissions, ContentReads contentReads, Lane searches) {
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.searches = searches;
    }

    public void addTo(UnaryMethods methods) {
        methods.slow(ConfigGrpc.getListMethod(), searches, this::list);
        methods.slow(ConfigGrpc.getListDeletedMethod(), searches, this::listDeleted);
        methods.slow(ConfigGrpc.getSearchMethod(), searches, this::search);
    }

    private CompletableFuture<ListConfigsResponse> list(ListConfigsRequest request, Caller caller) {
        if (request.getIncludeInherited()) {
            return CompletableFuture.completedFuture(listWithInherited(request, caller));
        }
        ListConfigsResponse.Builder response = ListConfigsResponse.newBuilder();
        String next = visitPage(
                request,
                caller,
                ConfigEntry::current,
                size -> response.getConfigsCount() == size,
                (entry, current) -> response.addConfigs(ConfigEncoder.version(entry.key(), current)));
        return CompletableFuture.completedFuture(response.setNextPageToken(next).build());
    }

    /** Visits only the names with the prefix, in the namespace and in each of its ancestors. */
    private ListConfigsResponse listWithInherited(ListConfigsRequest request, Caller caller) {
        if (request.getNamespace().isEmpty() || request.getGroup().isEmpty()) {
            throw RegistryException.invalid("include_inherited", true, "a namespace and a group with it");
        }
        ConfigKey prefix = new ConfigKey(request.getNamespace(), request.getGroup(), request.getDataIdPrefix());
        String last = request.getPageToken().isEmpty() ? "" : start(request).dataId();
        Predicate<ConfigKey> readable = permissions.readable(caller);
        ListConfigsResponse.Builder response = ListConfigsResponse.newBuilder();
        for (ConfigEntry candidate : store.configs().startingWithInLineage(prefix, last)) {
            ConfigKey key = candidate.key().in(prefix.namespace());
            ConfigEntry entry = store.configs().findOrInherit(key);
            ConfigVersion version = entry == null ? null : entry.current();
            if (version == null || key.dataId().equals(last) || !readable.test(key)) {
                continue;
            }
            if (response.getConfigsCount() == pageSize(request)) {
                response.setNextPageToken(token(new ConfigKey(key.namespace(), key.group(), last)));
                break;
            }
            response.addConfigs(ConfigEncoder.version(key, version));
            last = key.dataId();
        }
        return response.build();
    }

    private CompletableFuture<ListDeletedConfigsResponse> listDeleted(ListConfigsRequest request, Caller caller) {
        ListDeletedConfigsResponse.Builder response = ListDeletedConfigsResponse.newBuilder();
        String next = visitPage(
                request,
                caller,
                ConfigEntry::deletion,
                size -> response.getConfigsCount() == size,
                (entry, deletion) -> response.addConfigsBuilder()
                        .setDeletion(ConfigEncoder.version(entry.key(), deletion))
                        .setLastRevision(entry.deletedRevision()));
        return CompletableFuture.completedFuture(response.setNextPageToken(next).build());
    }

    private CompletableFuture<SearchConfigsResponse> search(SearchConfigsRequest request, Caller caller) {
        SearchPage page = new SearchPage(request, contentReads);
        String next = visitPage(
                request.getScope(),
                caller,
                entry -> request.getDeleted() ? entry.deletion() : entry.current(),
                page::isFull,
                page::visit);
        return CompletableFuture.completedFuture(page.response(next));
    }

    /**
     * Returns the token of the next page, or an empty one.
     *
     * @param listed the version that stands for an entry; null leaves the entry out
     * @param isFull whether the page ends, given its size
     */
    private String visitPage(
            ListConfigsRequest request,
            Caller caller,
            Function<ConfigEntry, @Nullable ConfigVersion> listed,
            IntPredicate isFull,
            BiConsumer<ConfigEntry, ConfigVersion> visitor) {
        int size = pageSize(request);
        Predicate<ConfigKey> readable = permissions.readable(caller);
        String token = "";
        for (ConfigEntry entry : store.configs().after(start(request))) {
            ConfigKey key = entry.key();
            if (!request.getNamespace().isEmpty() && !key.namespace().equals(request.getNamespace())) {
                break;
            }
            ConfigVersion version = listed.apply(entry);
            if (version == null
                    || (!request.getGroup().isEmpty() && !key.group().equals(request.getGroup()))
                    || !key.dataId().startsWith(request.getDataIdPrefix())
                    || !readable.test(key)) {
                continue;
            }
            if (!token.isEmpty()) {
                return token;
            }
            visitor.accept(entry, version);
            if (isFull.test(size)) {
                token = token(key);
            }
        }
        return "";
    }

    private static int pageSize(ListConfigsRequest request) {
        return request.getPageSize() <= 0 ? MAX_PAGE : Math.min(MAX_PAGE, request.getPageSize());
    }

    private static String token(ConfigKey last) {
        return last.namespace() + '/' + last.group() + '/' + last.dataId();
    }

    /** The key after which the page begins. */
    private static ConfigKey start(ListConfigsRequest request) {
        if (request.getPageToken().isEmpty()) {
            return new ConfigKey(request.getNamespace(), "", "");
        }
        String[] parts = request.getPageToken().split("/", 3);
        if (parts.length < 3) {
            throw RegistryException.invalid("page_token", request.getPageToken(), "the token of the page before");
        }
        return new ConfigKey(parts[0], parts[1], parts[2]);
    }
}
