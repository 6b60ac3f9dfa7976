// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.model.Oracle.Service;
import io.roster.it.model.Oracle.Values;
import io.roster.it.model.Server.Response;
import java.util.List;
import java.util.Map;

/** Overrides, rules, thresholds and parents, on the servers and in the oracle. Used by one thread. */
final class OperatorSteps {
    private static final List<Double> THRESHOLDS = List.of(0.0, 0.0, 0.5, 0.8);
    private static final List<Map.Entry<String, String>> RULES = List.of(
            Map.entry(Oracle.SLOW_START, "4h"), Map.entry(Oracle.SLOW_START, "2h"),
            Map.entry(Oracle.SAME_ZONE, "1"), Map.entry(Oracle.SAME_ZONE, "2"),
            Map.entry(Oracle.ADDRESSES, Oracle.TO_CONNECTION),
                    Map.entry(Oracle.ADDRESSES, Oracle.TO_CONNECTION + ',' + Oracle.TO_FIXED));

    private final Oracle oracle;
    private final Requests requests;

    OperatorSteps(Oracle oracle, Requests requests) {
        this.oracle = oracle;
        this.requests = requests;
    }

    void override(Provider provider) {
        boolean enabled = requests.oneIn(2);
        int weight = requests.any(List.of(0, 3, 4));
        switch (requests.any(List.of("enabled", "weight", "metadata", "Nacos"))) {
            case "enabled" -> set(provider, "enabled: " + enabled, new Values(enabled, null, null, false));
            case "weight" -> set(provider, "weight: " + weight, new Values(null, weight, null, false));
            case "metadata" -> set(provider, "metadata: {note: 'x'}", new Values(null, null, true, false));
            default -> {
                requests.nacos(
                        "PUT",
                        "instance",
                        Requests.parameters(provider, requests.eitherIp(provider)) + "&enabled=" + enabled + "&weight="
                                + weight);
                // What a drain sets counts as written back.
                boolean repeatsWeight = weight == 0
                        && oracle.drained.stream()
                                .anyMatch(each -> each.provider().equals(provider) && each.keepsListed());
                boolean repeatsEnabled =
                        enabled ? repeatsWeight && oracle.isEnabled(provider) : oracle.isHiddenByDrain(provider);
                Boolean hasNote = oracle.isDrained(provider) ? null : false;
                patch(
                        provider,
                        new Values(repeatsEnabled ? null : enabled, repeatsWeight ? null : weight, hasNote, true));
            }
        }
    }

    /** It would have no effect, so it must be rejected. */
    void overrideInherited(Provider provider) {
        Response response = requests.tryCall(
                "Operator/SetOverride",
                Requests.service(oracle.child) + ", enabled: false, instance: " + requests.key(provider));
        assertThat(response.status()).as(response.body()).isBetween(400, 499);
    }

    void removeOverride(Provider provider) {
        if (requests.oneIn(2)) {
            requests.call("Operator/RemoveOverride", requests.instance(provider));
        } else {
            requests.nacos("DELETE", "instance/override", Requests.parameters(provider, requests.eitherIp(provider)));
        }
        oracle.overrides.remove(provider);
    }

    /** Sets a rule, or ends it if it is set already. */
    void changeRule() {
        String namespace = requests.anyNamespace();
        Map<String, String> rules = oracle.service(namespace).rules;
        Map.Entry<String, String> rule = requests.any(RULES);
        if (!rules.remove(rule.getKey(), rule.getValue())) {
            rules.put(rule.getKey(), rule.getValue());
        }
        requests.call(
                "Operator/SetService",
                Requests.service(namespace) + ", declaration: {metadata: " + Requests.metadata(rules) + '}');
    }

    void changeThreshold() {
        String namespace = requests.anyNamespace();
        Service service = oracle.service(namespace);
        service.threshold = requests.any(THRESHOLDS);
        requests.call(
                "Operator/SetService", Requests.service(namespace) + ", protectionThreshold: " + service.threshold);
    }

    /** The rules that the request does not name stay. */
    void updateServiceOverNacos(Provider provider) {
        Service service = oracle.service(provider.namespace());
        Map<String, String> named = requests.oneIn(2) ? Map.of() : Map.ofEntries(requests.any(RULES));
        service.rules.putAll(named);
        service.threshold = requests.any(THRESHOLDS);
        service.isDeclared = true;
        requests.nacos(
                "PUT",
                "service",
                "namespaceId=%s&protectThreshold=%s&metadata=%s"
                        .formatted(provider.namespace(), service.threshold, Requests.metadata(named)));
    }

    void changeParent() {
        oracle.inherits = !oracle.inherits || requests.oneIn(3);
        requests.call(
                "Operator/SetNamespace",
                "namespace: {id: '%s', parent: '%s'}".formatted(oracle.child, oracle.inherits ? oracle.parent : ""));
    }

    private void set(Provider provider, String field, Values values) {
        requests.call("Operator/SetOverride", requests.instance(provider) + ", " + field);
        patch(provider, values);
    }

    /** Omitted values stay. Enabling a drained instance stores nothing, and ends its single drain but no other. */
    private void patch(Provider provider, Values given) {
        boolean undrains = Boolean.TRUE.equals(given.enabled()) && oracle.isDrained(provider);
        Values stored = undrains ? withoutEnabled(given) : given;
        Values present = oracle.overrides.getOrDefault(provider, Values.NONE);
        Values before = undrains ? withoutEnabled(present) : present;
        Values after = new Values(
                stored.enabled() == null ? before.enabled() : stored.enabled(),
                stored.weight() == null ? before.weight() : stored.weight(),
                stored.hasNote() == null ? before.hasNote() : stored.hasNote(),
                before.expires() && (stored.expires() || stored.isEmpty()));
        oracle.overrides.compute(provider, (same, former) -> after.isEmpty() ? null : after);
        if (undrains) {
            oracle.drained.removeIf(each -> each.isOnly(provider));
        }
    }

    private static Values withoutEnabled(Values values) {
        return new Values(null, values.weight(), values.hasNote(), values.expires());
    }
}
