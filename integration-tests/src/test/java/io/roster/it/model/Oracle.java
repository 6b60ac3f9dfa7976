// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the manual says that consumers get of one service in two namespaces. It uses only the JDK, and computes
 * each list from scratch. The steps change its fields. Used by one thread.
 */
final class Oracle {
    static final String SLOW_START = "roster.slow-start";
    static final String SAME_ZONE = "roster.same-zone";
    static final String ADDRESSES = "roster.addresses";
    static final String TO_CONNECTION = "127.17.0.0/16=connection";
    static final String TO_FIXED = "127.18.0.4=127.0.8.4";

    record Registration(boolean healthy, boolean enabled, int weight) {}

    /** The values of an override. One that was set over Nacos expires like a drain. */
    record Values(
            @Nullable Boolean enabled,
            @Nullable Integer weight,
            @Nullable Boolean hasNote,
            boolean expires) {
        static final Values NONE = new Values(null, null, null, true);

        boolean isEmpty() {
            return enabled == null && weight == null && !Boolean.TRUE.equals(hasNote);
        }
    }

    /** A drain by ip, zone, app or instance, in one namespace or in {@code *}. */
    record Drain(String by, String value, String namespace) {}

    /** An instance that a drain without hold has matched. */
    record Drained(Provider provider, String by, String value, boolean keepsListed) {
        boolean isOnly(Provider one) {
            return provider.equals(one) && by.equals("instance");
        }
    }

    /** An instance in a list, with its weight in hundredths. */
    record Listed(Provider provider, String ip, int weight, boolean healthy, boolean isProtected) {
        boolean getsCalls() {
            return weight > 0 && (healthy || isProtected);
        }
    }

    static final class Service {
        final Map<String, String> rules = new TreeMap<>();
        double threshold;
        boolean isDeclared;
    }

    private record Start(int hour, int step) {}

    final String parent;
    final String child;
    final List<Provider> providers;
    final Map<Provider, Registration> registered = new HashMap<>();
    final Map<Provider, Values> overrides = new HashMap<>();
    final List<Drained> drained = new ArrayList<>();
    final List<Drain> held = new ArrayList<>();
    boolean inherits;

    private final Map<String, Service> services = new HashMap<>();
    private final Map<Provider, Start> starting = new HashMap<>();
    private List<Provider> inTraffic = List.of();
    private int hour;
    private int step;

    Oracle(String parent, String child) {
        this.parent = parent;
        this.child = child;
        this.providers = Provider.all(parent, child);
    }

    Service service(String namespace) {
        return services.computeIfAbsent(namespace, any -> new Service());
    }

    List<Listed> list(Consumer consumer) {
        String source = source(consumer.namespace());
        Service service = service(source);
        List<Provider> all = where(each -> each.namespace().equals(source)
                && isEnabled(each)
                && (consumer.cluster().isEmpty() || consumer.cluster().equals(each.cluster())));
        List<Provider> near = where(each -> all.contains(each) && each.zone().equals(consumer.zone()));
        int ready = where(each -> near.contains(each) && takesCalls(each) && !starting.containsKey(each))
                .size();
        String needed = service.rules.get(SAME_ZONE);
        boolean staysInZone = needed != null && ready >= Integer.parseInt(needed) && !isProtected(near, service);
        List<Provider> chosen = staysInZone ? near : all;
        boolean isProtected =
                isProtected(chosen, service) && (!consumer.isNacos() || service.threshold > 0 || service.isDeclared);
        return chosen.stream()
                .filter(each -> isHealthy(each) || isProtected || !consumer.healthyOnly())
                .map(each -> new Listed(each, ip(each), weight(each) * percent(each), isHealthy(each), isProtected))
                .toList();
    }

    /** The namespace whose instances the consumers in a namespace get. */
    String source(String namespace) {
        return inherits
                        && where(each -> each.namespace().equals(child) && isEnabled(each))
                                .isEmpty()
                ? parent
                : namespace;
    }

    /** The address that consumers see. */
    String ip(Provider provider) {
        String rules = service(provider.namespace()).rules.getOrDefault(ADDRESSES, "");
        if (rules.contains(TO_CONNECTION) && provider.ip().startsWith("127.17.")) {
            return provider.host();
        }
        return rules.contains(TO_FIXED) && provider.ip().equals("127.18.0.4") ? "127.0.8.4" : provider.ip();
    }

    boolean matches(Drain drain, Provider provider) {
        List<String> values = switch (drain.by()) {
            case "zone" -> List.of(provider.zone());
            case "app" -> List.of(provider.app());
            default -> List.of(provider.ip(), ip(provider));
        };
        return values.contains(drain.value())
                && List.of("*", provider.namespace()).contains(drain.namespace());
    }

    /** The registered instances with a property. */
    List<Provider> where(Predicate<Provider> property) {
        return providers.stream()
                .filter(registered::containsKey)
                .filter(property)
                .toList();
    }

    void passHour() {
        hour++;
        drained.removeIf(each -> !registered.containsKey(each.provider()));
        overrides.entrySet().removeIf(each -> each.getValue().expires() && !registered.containsKey(each.getKey()));
    }

    /** Begins and ends slow starts. Each cluster keeps one instance with its full weight. */
    void endStep() {
        step++;
        where(each -> takesCalls(each) && !inTraffic.contains(each))
                .forEach(each -> starting.put(each, new Start(hour, step)));
        inTraffic = where(this::takesCalls);
        where(each -> percent(each) == 100).forEach(starting::remove);
        starting.keySet().retainAll(inTraffic);
        List<Provider> oldestFirst = new ArrayList<>(starting.keySet());
        oldestFirst.sort(Comparator.comparing((Provider each) ->
                        Objects.requireNonNull(starting.get(each)).step())
                .thenComparing(this::ip));
        for (Provider next : oldestFirst) {
            if (inTraffic.stream()
                    .filter(each -> each.namespace().equals(next.namespace())
                            && each.cluster().equals(next.cluster()))
                    .allMatch(starting::containsKey)) {
                starting.remove(next);
            }
        }
    }

    boolean takesCalls(Provider provider) {
        return isEnabled(provider) && isHealthy(provider) && weight(provider) > 0;
    }

    Registration registration(Provider provider) {
        return Objects.requireNonNull(registered.get(provider));
    }

    private boolean isHealthy(Provider provider) {
        return registration(provider).healthy();
    }

    boolean isEnabled(Provider provider) {
        return Objects.requireNonNullElse(
                        overrides.getOrDefault(provider, Values.NONE).enabled(),
                        registration(provider).enabled())
                && !isHiddenByDrain(provider);
    }

    boolean isDrained(Provider provider) {
        return isHiddenByDrain(provider)
                || drained.stream().anyMatch(each -> each.provider().equals(provider));
    }

    boolean isHiddenByDrain(Provider provider) {
        return drained.stream().anyMatch(each -> each.provider().equals(provider) && !each.keepsListed())
                || held.stream().anyMatch(each -> matches(each, provider));
    }

    private int weight(Provider provider) {
        return drained.stream().anyMatch(each -> each.provider().equals(provider))
                ? 0
                : Objects.requireNonNullElse(
                        overrides.getOrDefault(provider, Values.NONE).weight(),
                        registration(provider).weight());
    }

    private int percent(Provider provider) {
        Start start = starting.get(provider);
        String period = service(provider.namespace()).rules.get(SLOW_START);
        if (start == null || period == null) {
            return 100;
        }
        int quarters = 4 * (hour - start.hour()) / Integer.parseInt(period.replace("h", ""));
        return Math.min(100, 20 + 20 * quarters);
    }

    private boolean isProtected(List<Provider> list, Service service) {
        return list.stream().filter(this::isHealthy).count() <= service.threshold * list.size();
    }

    @Override
    public String toString() {
        return "registered %s%noverrides %s%ndrained %s%nheld %s%nstarting in hour %d %s"
                .formatted(registered, overrides, drained, held, hour, starting);
    }
}
