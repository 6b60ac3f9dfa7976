// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.model.Oracle.Drain;
import io.roster.it.model.Oracle.Drained;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drains with their dry runs, on the servers and in the oracle. Used by one thread. */
final class DrainSteps {
    private final Oracle oracle;
    private final Requests requests;

    /** The own instances of a namespace that get calls: healthy ones, and those that the threshold gives a consumer. */
    private record Capacity(List<Provider> healthy, List<Map.Entry<Consumer, Provider>> unhealthy) {
        /** In both namespaces, a subscriber uses only the cluster x. */
        boolean servesClusterX() {
            return healthy.stream().anyMatch(each -> each.cluster().equals("x"));
        }
    }

    DrainSteps(Oracle oracle, Requests requests) {
        this.oracle = oracle;
        this.requests = requests;
    }

    void drainOne(Provider provider) {
        boolean keepsListed = requests.oneIn(3);
        Map<String, Capacity> before = capacities(List.of(provider));
        JsonNode dryRun = requests.call("Drains/Rehearse", selector(provider, keepsListed));
        requests.call("Operator/Drain", requests.instance(provider) + ", keepListed: " + keepsListed);
        oracle.drained.add(new Drained(provider, "instance", "", keepsListed));
        assertEffect(dryRun, List.of(provider), before);
    }

    /** Drains the host, the zone or the application of an instance. */
    void drainAround(Provider provider) {
        String scope = requests.oneIn(3) ? "*" : provider.namespace();
        Drain drain = requests.any(List.of(
                new Drain("ip", requests.eitherIp(provider), scope),
                new Drain("zone", provider.zone(), scope),
                new Drain("app", provider.app(), scope)));
        boolean holds = requests.oneIn(3);
        List<Provider> selected = oracle.where(each -> oracle.matches(drain, each));
        Map<String, Capacity> before = capacities(selected);
        JsonNode dryRun = requests.call("Drains/Rehearse", selector(drain));
        if (holds) {
            oracle.held.add(drain);
        }
        selected.forEach(each -> oracle.drained.add(new Drained(each, drain.by(), drain.value(), false)));
        assertEffect(dryRun, selected, before);

        String request = selector(drain) + ", hold: " + holds;
        if (dryRun.findValuesAsText("needsForce").stream().anyMatch(reason -> !reason.isEmpty())) {
            assertThat(requests.tryCall("Drains/Drain", request).body()).contains("nothing was drained");
            request += ", force: true";
        }
        assertEffect(requests.call("Drains/Drain", request), selected, before);
    }

    void undrain() {
        if (!oracle.held.isEmpty() && (oracle.drained.isEmpty() || requests.oneIn(2))) {
            end(requests.any(oracle.held));
        } else if (!oracle.drained.isEmpty()) {
            Drained chosen = requests.any(oracle.drained);
            Provider provider = chosen.provider();
            if (!chosen.isOnly(provider)) {
                end(new Drain(chosen.by(), chosen.value(), requests.oneIn(2) ? "*" : provider.namespace()));
            } else if (oracle.registered.containsKey(provider)) {
                requests.call("Drains/Undrain", selector(provider, false));
                oracle.drained.removeIf(each -> each.isOnly(provider));
            }
        }
    }

    void end(Drain drain) {
        if (!drain.namespace().equals("*") && oracle.held.contains(new Drain(drain.by(), drain.value(), "*"))) {
            // A held drain ends only as a whole.
            assertThat(requests.tryCall("Drains/Undrain", selector(drain)).status())
                    .isBetween(400, 499);
            return;
        }
        requests.call("Drains/Undrain", selector(drain));
        Predicate<String> inScope = namespace -> List.of("*", namespace).contains(drain.namespace());
        oracle.held.removeIf(each -> each.value().equals(drain.value()) && inScope.test(each.namespace()));
        oracle.drained.removeIf(each -> each.value().equals(drain.value())
                && inScope.test(each.provider().namespace()));
    }

    private void assertEffect(JsonNode effect, List<Provider> selected, Map<String, Capacity> capacities) {
        oracle.endStep();
        assertThat(effect.path("instances").asInt())
                .as("instances in %s", effect)
                .isEqualTo(selected.size());
        assertThat(effect.path("services")).as("services in %s", effect).hasSize(capacities.size());
        for (JsonNode service : effect.path("services")) {
            String namespace = service.at("/service/namespace").asText();
            Capacity before = Objects.requireNonNull(capacities.get(namespace), namespace);
            Capacity after = capacity(namespace);
            int moreUnhealthy = (int) after.unhealthy().stream()
                    .filter(each -> !before.unhealthy().contains(each))
                    .map(Map.Entry::getValue)
                    .distinct()
                    .count();
            assertThat(Stream.of("healthyBefore", "healthyAfter", "unhealthyListed")
                            .map(field -> service.path(field).asInt()))
                    .as("%s", service)
                    .containsExactly(before.healthy().size(), after.healthy().size(), moreUnhealthy);
            boolean isHarmful = (!before.healthy().isEmpty() && after.healthy().isEmpty())
                    || moreUnhealthy > 0
                    || (before.servesClusterX() && !after.servesClusterX());
            assertThat(!service.path("needsForce").asText().isEmpty())
                    .as("force in %s", service)
                    .isEqualTo(isHarmful);
        }
    }

    private Map<String, Capacity> capacities(List<Provider> selected) {
        return selected.stream()
                .map(Provider::namespace)
                .distinct()
                .collect(Collectors.toMap(each -> each, this::capacity));
    }

    private Capacity capacity(String namespace) {
        List<Provider> own = oracle.where(each -> each.namespace().equals(namespace));
        List<Map.Entry<Consumer, Provider>> unhealthy = new ArrayList<>();
        for (String zone : List.of("", "a", "b")) {
            for (String cluster : List.of("", "x")) {
                Consumer consumer = new Consumer(namespace, zone, cluster, false, false);
                oracle.list(consumer).stream()
                        .filter(each -> each.getsCalls() && !each.healthy() && own.contains(each.provider()))
                        .forEach(each -> unhealthy.add(Map.entry(consumer, each.provider())));
            }
        }
        return new Capacity(own.stream().filter(oracle::takesCalls).toList(), unhealthy);
    }

    private String selector(Provider provider, boolean keepsListed) {
        return "selector: {instance: {%s, key: %s, keepListed: %b}}"
                .formatted(Requests.service(provider.namespace()), requests.key(provider), keepsListed);
    }

    private static String selector(Drain drain) {
        return "selector: {scoped: {%s: '%s', scope: {namespace: '%s'}}}"
                .formatted(drain.by(), drain.value(), drain.namespace());
    }
}
