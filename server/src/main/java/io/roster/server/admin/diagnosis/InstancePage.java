// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Lists;
import com.google.common.primitives.Doubles;
import io.roster.proto.v1.ListInstancePageRequest;
import io.roster.proto.v1.ListInstancePageRequest.Order;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.SearchWord;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Host;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The instances of a service that a person wants to see: a filter, an order and a page. Immutable. */
record InstancePage(
        List<SearchWord> words, Set<InstanceKey> only, Order order, boolean isDescending, int size, int number) {

    private static final int MAX_INSTANCES = 1_000;

    /** In the order in which they are sorted. */
    enum State {
        UNHEALTHY,
        DRAINED,
        DISABLED,
        WEIGHTLESS,
        HEALTHY
    }

    /**
     * What is filtered and sorted.
     *
     * @param instance with the values in force
     */
    record Row<T>(T source, Instance instance, boolean isDrained, String zone, String app) {

        List<State> states() {
            List<State> states = new ArrayList<>(instance.isHealthy() ? List.of() : List.of(State.UNHEALTHY));
            if (isDrained || !instance.isEnabled()) {
                states.add(isDrained ? State.DRAINED : State.DISABLED);
            } else if (instance.weight() == 0) {
                states.add(State.WEIGHTLESS);
            }
            return states.isEmpty() ? List.of(State.HEALTHY) : states;
        }
    }

    record Selected<T>(List<T> page, int number, int matching) {}

    /** Throws INVALID_ARGUMENT. */
    static InstancePage of(ListInstancePageRequest page, NativeDecoder decoder) {
        if (page.getInstancesCount() > MAX_INSTANCES) {
            throw RegistryException.invalid("instances", page.getInstancesCount(), ErrorText.AT_MOST.of(MAX_INSTANCES));
        } else if (page.getPageNumber() < 0) {
            throw RegistryException.invalid("page_number", page.getPageNumber(), ErrorText.AT_LEAST.of(0));
        }
        return new InstancePage(
                SearchWord.allIn(page.getText()),
                Set.copyOf(Lists.transform(page.getInstancesList(), decoder::instanceKey)),
                page.getOrder(),
                page.getDescending(),
                PageSize.of(page.getPageSize()),
                page.getPageNumber());
    }

    /** Rows that are equal in the order keep theirs. */
    <T> Selected<T> select(List<Row<T>> rows) {
        List<Row<T>> matching = rows.stream()
                .filter(row -> only.isEmpty() || only.contains(row.instance().key()))
                .filter(row -> words.stream().allMatch(word -> matches(word, row)))
                .toList();
        List<Row<T>> byAddress =
                sorted(matching, row -> addressRank(row.instance().key()));
        List<Row<T>> ascending = switch (order) {
            case ORDER_UNSPECIFIED, UNRECOGNIZED ->
                sorted(byAddress, row -> row.instance().isHealthy());
            case ORDER_ADDRESS -> byAddress;
            case ORDER_STATE -> sorted(byAddress, row -> Collections.min(row.states()));
            case ORDER_ZONE -> sorted(byAddress, Row::zone);
            case ORDER_CLUSTER -> sorted(byAddress, row -> row.instance().key().cluster());
            case ORDER_WEIGHT -> sorted(byAddress, row -> row.instance().weight());
            case ORDER_METADATA ->
                sorted(byAddress, row -> new TreeMap<>(row.instance().metadata()).toString());
        };
        List<List<Row<T>>> pages = Lists.partition(isDescending ? Lists.reverse(ascending) : ascending, size);
        int shown = Math.max(0, Math.min(number, pages.size() - 1));
        return new Selected<>(
                pages.isEmpty()
                        ? List.of()
                        : pages.get(shown).stream().map(Row::source).toList(),
                shown,
                matching.size());
    }

    /** Computes each key once. */
    private static <R, K extends Comparable<K>> List<R> sorted(List<R> rows, Function<R, K> key) {
        return rows.stream()
                .map(row -> Map.entry(key.apply(row), row))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** IPv4 addresses by value, then IPv6 addresses, and then host names. */
    private static String addressRank(InstanceKey key) {
        InetAddress address = Host.address(key.ip());
        String host = 'z' + key.ip();
        if (address != null) {
            host = (address instanceof Inet4Address ? '4' : '6')
                    + HexFormat.of().formatHex(address.getAddress());
        }
        return host + ' ' + HexFormat.of().toHexDigits(key.port());
    }

    private static boolean matches(SearchWord word, Row<?> row) {
        Instance instance = row.instance();
        String text = word.toString();
        int equals = text.indexOf('=');
        if (equals > 0) {
            // An operator may drain all that match, so zone=z1 must not find z10.
            String key = text.substring(0, equals);
            String value = text.substring(equals + 1);
            String stored = instance.metadata().get(key);
            return (stored != null && Stream.of(stored.split(" ")).anyMatch(value::equalsIgnoreCase))
                    || (key.equals("weight") && Objects.equals(Doubles.tryParse(value), instance.weight()))
                    || (key.equals("zone") && value.equalsIgnoreCase(row.zone()))
                    || (key.equals("cluster")
                            && value.equalsIgnoreCase(instance.key().cluster()));
        }
        String start = text.toUpperCase(Locale.ROOT);
        return word.matches(instance, row.app())
                || word.isIn(row.zone())
                || word.isIn(instance.key().cluster())
                || row.states().stream().anyMatch(state -> state.name().startsWith(start))
                || (instance.isPersistent() && "PERSISTENT".startsWith(start));
    }
}
