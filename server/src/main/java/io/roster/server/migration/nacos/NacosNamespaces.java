// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the namespaces of a Nacos, which also serves data in those that were never created. Thread: any that may wait; this
 * object's lock guards the state of the search.
 */
final class NacosNamespaces {
    private static final Logger log = LoggerFactory.getLogger(NacosNamespaces.class);

    /** Before version 3, each row has a content. */
    private static final int PAGE_SIZE = 200;

    private static final int MAX_PAGES = 1_000;
    private static final int MAX_FOUND = 1_000;

    /** The pause before a search is repeated that was rejected, or has left configurations unexplained. */
    private static final long SEARCH_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final NacosHttp http;

    /** Those whose services were read. */
    private final Set<String> read;

    /** Tenants with configurations that the list of namespaces lacked. */
    private final Set<String> found = new TreeSet<>();

    /** The number of configurations outside all known tenants after the last search. */
    private int unexplained;

    private long searchedNanos;
    private boolean wasListed;
    private volatile String listProblem = "";
    private volatile String searchProblem = "";

    NacosNamespaces(NacosHttp http, Set<String> read) {
        this.http = http;
        this.read = read;
    }

    /** One that was not created has no name. */
    synchronized List<Namespace> all() throws IOException {
        Map<String, Namespace> all = new TreeMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (JsonNode each : created()) {
            String id = NacosHttp.namespace(text(each, "namespace"));
            all.put(id, new Namespace(id, text(each, "namespaceShowName"), description(each)));
            counts.put(text(each, "namespace"), each.path("configCount").asInt());
        }
        Stream.of(withServices(), withConfigs(counts), wasListed ? Set.<String>of() : read)
                .flatMap(Set::stream)
                .map(NacosHttp::namespace)
                .forEach(id -> all.putIfAbsent(id, new Namespace(id, "", "")));
        return List.copyOf(all.values());
    }

    /** Why the last result of {@link #all} may lack some; empty if there is no reason. */
    String problem() {
        return listProblem.isEmpty() ? searchProblem : listProblem;
    }

    private Iterable<JsonNode> created() throws IOException {
        String path = http.of("/v1/console/namespaces", "/v3/admin/core/namespace/list");
        try {
            JsonNode all = NacosHttp.list(http.get(path), path);
            wasListed = true;
            listProblem = "";
            return all;
        } catch (RegistryException refusal) {
            http.login().check();
            // Version 3 shows the list only to administrators.
            if (wasListed
                    || refusal.code() != RegistryException.Code.PERMISSION_DENIED
                    || !http.login().hasUser()) {
                throw refusal;
            }
            listProblem = "the account may not list the namespaces; name them with --only";
            return List.of();
        }
    }

    /** Old versions leave it out of the list, so a change of the name would erase it. */
    private String description(JsonNode row) throws IOException {
        String id = text(row, "namespace");
        boolean isLeftOut = !id.isEmpty() && !row.hasNonNull("namespaceDesc") && http.isBefore(2, 1, 2);
        return text(
                isLeftOut ? http.get("/v1/console/namespaces", "show", "all", "namespaceId", id) : row,
                "namespaceDesc");
    }

    private Set<String> withServices() throws IOException {
        if (http.api() < 3) {
            try {
                JsonNode names = http.get("/v1/ns/service/names", "expr", "^$");
                return Sets.newHashSet(names.path(names.has("services") ? "services" : "META-INF/services")
                        .fieldNames());
            } catch (RegistryException refusal) {
                log.debug("the namespaces of services are unknown: {}", refusal.text());
            }
        }
        return Set.of();
    }

    /** Reads the configurations of all tenants only if their number is not the sum of the known ones. */
    private Set<String> withConfigs(Map<String, Integer> created) throws IOException {
        boolean isDue = System.nanoTime() - searchedNanos > SEARCH_NANOS;
        // Roster has no such search, and lists each namespace that has data.
        if (http.isNacos() && (searchProblem.isEmpty() || isDue)) {
            try {
                int surplus = surplus(created);
                if (surplus != 0 && (surplus != unexplained || isDue)) {
                    surplus -= search(Set.copyOf(Sets.union(created.keySet(), found)));
                }
                unexplained = surplus;
                searchProblem = "";
            } catch (RegistryException refusal) {
                searchedNanos = System.nanoTime();
                searchProblem = "namespaces that were never created cannot be searched; name them with --only: "
                        + refusal.text();
            }
        }
        return found;
    }

    private int surplus(Map<String, Integer> created) throws IOException {
        int surplus = page("blur", "*", 1, 1).path("totalCount").asInt();
        for (String tenant : Sets.difference(found, created.keySet())) {
            surplus -= page("accurate", tenant, 1, 1).path("totalCount").asInt();
        }
        return surplus - created.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns the number of configurations in the new tenants. */
    private int search(Set<String> known) throws IOException {
        searchedNanos = System.nanoTime();
        int count = 0;
        for (int number = 1; number <= MAX_PAGES && found.size() < MAX_FOUND; number++) {
            JsonNode rows = NacosHttp.list(page("blur", "*", number, PAGE_SIZE).path("pageItems"), "a search");
            for (JsonNode row : rows) {
                String tenant = text(row, "namespaceId", "tenant");
                if (!known.contains(tenant)) {
                    found.add(tenant);
                    count++;
                }
            }
            if (rows.size() < PAGE_SIZE) {
                return count;
            }
        }
        throw RegistryException.exhausted("it has too many configurations or namespaces");
    }

    private JsonNode page(String search, String tenant, int number, int size) throws IOException {
        return http.get(
                http.of("/v1/cs/configs", "/v3/admin/cs/config/list"),
                "dataId",
                "",
                http.of("group", "groupName"),
                "",
                http.of("tenant", "namespaceId"),
                tenant,
                "search",
                search,
                "pageNo",
                number,
                "pageSize",
                size);
    }
}
