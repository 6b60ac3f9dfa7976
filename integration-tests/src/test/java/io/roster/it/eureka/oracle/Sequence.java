// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.roster.it.eureka.oracle.Instances.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** One seeded sequence of requests. Each goes to Eureka and to Roster, and their responses must agree. */
final class Sequence {

    private static final int STEPS = 12;

    /** See {@link Difference#BOOKKEEPING}. An empty map has a class in Eureka, which no client shows. */
    private static final Pattern NOT_COMPARED = Pattern.compile(
            "/(versions__delta|actionType|(lastUpdated|registration|lastRenewal|eviction|serviceUp)Timestamp|metadata/@class)$");

    private final int eureka;
    private final int roster;
    private final long seed;
    private final String prefix;
    private final Random random;
    private final Instances instances;
    private final Map<Slot, ObjectNode> registered = new HashMap<>();
    private final List<String> transcript = new ArrayList<>();
    private int differenceCount;

    /** The first two are the ports of the servers. */
    Sequence(int eureka, int roster, long seed) {
        this.eureka = eureka;
        this.roster = roster;
        this.seed = seed;
        this.prefix = "s" + seed + 'x';
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.instances = new Instances(random, prefix);
    }

    /** Leaves both servers empty. */
    void run() {
        try {
            for (int step = 0; step < STEPS; step++) {
                Slot slot = instances.any(instances.slots);
                change(slot);
                compare(Request.of(
                        "GET " + instances.any("/apps", slot.path(), "/instances/" + Request.segment(slot.id()))));
            }
            compareLists();
            assertThat(differenceCount)
                    .as("-Droster.seed=%d%n%s%n", seed, String.join("\n", transcript))
                    .isZero();
        } finally {
            for (Slot slot : registered.keySet()) {
                List.of(eureka, roster).forEach(Request.of("DELETE " + slot.path())::sendTo);
            }
        }
    }

    private void change(Slot slot) {
        String status = instances.any(Instances.STATUSES);
        switch (registered.containsKey(slot) || random.nextInt(5) == 0 ? random.nextInt(10) : 0) {
            case 0, 1, 2 -> register(slot, instances.next(slot));
            case 3 -> renew(slot);
            case 4, 5 -> compare(Request.of("PUT " + slot.path() + "/status?value=" + status));
            case 6 -> compare(Request.of("DELETE " + slot.path() + "/status?value=" + status));
            case 7 -> removeOverride(slot);
            case 8 ->
                compare(Request.of(
                        "PUT " + slot.path() + "/metadata?" + instances.any("zone=east", "version=2.0&color=a%20b")));
            default -> {
                compare(Request.of("DELETE " + slot.path()));
                registered.remove(slot);
            }
        }
    }

    /** Avoids {@link Difference#STALE_STATUS}. */
    private void renew(Slot slot) {
        String status = Request.of("GET " + slot.path())
                .sendTo(eureka)
                .facts()
                .getOrDefault("/instance/status", "UP")
                .replace("\"", "");
        compare(Request.of("PUT " + slot.path()
                + instances.any("", "?status=" + status + "&lastDirtyTimestamp=" + instances.clockMs())));
    }

    /** Avoids {@link Difference#STUCK_STATUS}. */
    private void register(Slot slot, ObjectNode instance) {
        Map<String, String> present =
                Request.of("GET " + slot.path()).sendTo(eureka).facts();
        String status = present.getOrDefault("/instance/status", "").replace("\"", "");
        if (Set.of("UP", "OUT_OF_SERVICE")
                        .containsAll(List.of(status, instance.path("status").asText()))
                && "\"UNKNOWN\"".equals(present.get("/instance/overriddenStatus"))) {
            instance.put("status", status);
        }
        registered.put(slot, instance);
        compare(Request.register(instance, instances.any(Request.JSON, Request.JSON, Request.XML)));
    }

    /** The servers agree again when the client has done its part; see {@link Difference#REMOVED_OVERRIDE}. */
    private void removeOverride(Slot slot) {
        compare(Request.of("DELETE " + slot.path() + "/status"));
        if (compare(Request.of("PUT " + slot.path())) == 404) {
            register(slot, registered.computeIfAbsent(slot, instances::next));
        }
    }

    private void compareLists() {
        instances.slots.stream()
                .map(Slot::app)
                .distinct()
                .forEach(app -> compare(
                        Request.of("GET /apps/" + Request.segment(instances.any(app, app.toLowerCase(Locale.ROOT))))));
        for (String vip : instances.vips) {
            compareVip("/vips/", "vipAddress", vip);
            compareVip("/svips/", "secureVipAddress", vip);
        }
        compare(Request.of("GET " + instances.any("/apps/", "/v2/apps")));
        // A delta has the changes of all recent sequences, so it is large.
        if (seed % 50 == 1) {
            noteDifferences(addedByDelta(eureka), addedByDelta(roster));
        }
    }

    /** Avoids {@link Difference#VIP_SPELLING}. */
    private void compareVip(String route, String field, String vip) {
        if (registered.values().stream()
                .noneMatch(each -> each.path(field).asText().contains(vip.toUpperCase(Locale.ROOT)))) {
            compare(Request.of("GET " + route + Request.segment(vip)));
        }
    }

    /** What a client has of this sequence if it applies the delta to an empty list. */
    private SortedMap<String, String> addedByDelta(int port) {
        transcript.add("GET /apps/delta");
        SortedMap<String, String> facts =
                Request.of("GET /apps/delta").sendTo(port).facts();
        facts.keySet().removeIf(path -> !path.contains("/instance[" + prefix));
        List<String> deleted = facts.entrySet().stream()
                .filter(each -> each.getValue().equals("\"DELETED\""))
                .map(each -> each.getKey().replace("actionType", ""))
                .toList();
        facts.keySet().removeIf(path -> deleted.stream().anyMatch(path::startsWith));
        return facts;
    }

    /** Returns the status code. */
    private int compare(Request plain) {
        Request request = plain.accepting(instances.any(
                "", "*/*", Request.XML, Request.JSON, Request.JSON, "application/json, application/*+json"));
        Request.Response expected = request.sendTo(eureka);
        transcript.add("%s (Accept: %s) %s -> %d"
                .formatted(request.line(), request.accept(), request.body(), expected.status()));
        SortedMap<String, String> ofRoster = request.sendTo(roster).facts();
        // See Difference.SINGLE_XML.
        ofRoster.replaceAll((path, value) -> path.startsWith("/instance[") && path.endsWith("/status")
                ? value.replaceAll("OUT_OF_SERVICE|UNKNOWN", "DOWN")
                : value);
        noteDifferences(expected.facts(), ofRoster);
        return expected.status();
    }

    /** Roster's lists always have the ID; see {@link Difference#MISSING_FIELDS}. */
    private void noteDifferences(SortedMap<String, String> ofEureka, SortedMap<String, String> ofRoster) {
        List<String> differences = Sets.union(ofEureka.keySet(), ofRoster.keySet()).stream()
                .filter(path -> !Objects.equals(ofEureka.get(path), ofRoster.get(path))
                        && !NOT_COMPARED.matcher(path).find())
                .filter(path -> ofEureka.containsKey(path) || !path.endsWith("/instanceId"))
                .map(path -> "  DIFFERS %s: %s in Eureka, %s in Roster"
                        .formatted(path, ofEureka.get(path), ofRoster.get(path)))
                .toList();
        transcript.addAll(differences);
        differenceCount += differences.size();
    }
}
