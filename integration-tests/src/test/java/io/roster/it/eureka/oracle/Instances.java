// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Generates the registrations of a few processes of two applications, whose names and addresses often overlap. */
final class Instances {

    static final List<String> STATUSES = List.of("UP", "UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN");

    final List<Slot> slots = new ArrayList<>();
    final List<String> vips;

    private final Random random;

    /** Always rises; see {@link Difference#OLDER_REGISTRATION}. */
    private long clockMs = 1_000;

    /** Where a registration has its ID. */
    enum IdSource {
        FIELD,
        AMAZON,
        HOST_NAME
    }

    /** An instance through all its registrations. No two share an ID; see {@link Difference#SHARED_ID}. */
    record Slot(int number, String app, String id, IdSource source) {

        String path() {
            return "/apps/" + Request.segment(app) + '/' + Request.segment(id);
        }
    }

    /** @param prefix begins all names, and keeps them apart from those of other sequences */
    Instances(Random random, String prefix) {
        this.random = random;
        List<String> apps = List.of(prefix + "bill", prefix + any("-shop", ".Pay_2", " Api Gateway", "Zürich"));
        this.vips = List.of(apps.get(0), apps.get(1), apps.get(0) + "-canary", prefix + ".example.test:7001");
        for (int number = 0; number < 4; number++) {
            IdSource source = any(List.of(IdSource.FIELD, IdSource.FIELD, IdSource.AMAZON, IdSource.HOST_NAME));
            String ending = source == IdSource.FIELD ? any("", ":bill:8080", " (blue)", "+a&b", ":é") : "";
            slots.add(new Slot(number, any(apps).toUpperCase(Locale.ROOT), prefix + '-' + number + ending, source));
        }
    }

    long clockMs() {
        return clockMs;
    }

    ObjectNode next(Slot slot) {
        clockMs += random.nextInt(2);
        ObjectNode instance = Documents.JSON
                .createObjectNode()
                .put("app", random.nextBoolean() ? slot.app() : slot.app().toLowerCase(Locale.ROOT))
                .put("status", any(STATUSES))
                .put("overriddenstatus", random.nextInt(12) == 0 ? any(STATUSES) : "UNKNOWN")
                .put("lastDirtyTimestamp", Long.toString(clockMs));
        if (slot.source() == IdSource.FIELD) {
            instance.put("instanceId", slot.id());
        }
        addAddress(slot, instance);
        addDataCenter(slot, instance.putObject("dataCenterInfo"));
        addVip(instance, "vipAddress");
        addVip(instance, "secureVipAddress");
        if (random.nextInt(4) == 0) {
            instance.put("appGroupName", "Payments").put("asgName", "bill-v002");
        }
        instance.putObject("leaseInfo")
                .put("renewalIntervalInSecs", 300 + random.nextInt(600))
                .put("durationInSecs", 900);
        ObjectNode metadata = instance.putObject("metadata");
        for (int count = random.nextInt(3); count > 0; count--) {
            metadata.put(
                    any("zone", "management.port", "my_key", "version"), any("1.10", "west", "a <&> \"b\"", "Zürich"));
        }
        return instance;
    }

    String any(String... choices) {
        return any(List.of(choices));
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A process has its own host name or its own port; see {@link Difference#SAME_ADDRESS}. */
    private void addAddress(Slot slot, ObjectNode instance) {
        String ip = any("127.0.0.1", "127.0.0.9");
        boolean hasOwnHost = slot.source() == IdSource.HOST_NAME || random.nextBoolean();
        String ownHost = slot.source() == IdSource.HOST_NAME ? slot.id() : "host-" + slot.number();
        String host = hasOwnHost ? ownHost : any("shared-" + ip, ip);
        int port = hasOwnHost ? 3_000 : 8_990 + slot.number();
        boolean isSecure = random.nextInt(3) == 0;
        boolean isOnlySecure = isSecure && random.nextBoolean();
        instance.put("ipAddr", ip).put("hostName", host).put("homePageUrl", "http://" + host + ':' + port + '/');
        instance.putObject("port").put("$", port).put("@enabled", Boolean.toString(!isOnlySecure));
        instance.putObject("securePort")
                .put("$", isOnlySecure ? port : 443 + 8_000 * random.nextInt(2))
                .put("@enabled", Boolean.toString(isSecure));
        if (random.nextBoolean()) {
            instance.put(
                    any("healthCheckUrl", "secureHealthCheckUrl", "statusPageUrl"),
                    any("/health", "https://" + host + ":9443/health?a=1&b=2"));
        }
    }

    private void addDataCenter(Slot slot, ObjectNode dataCenter) {
        if (slot.source() == IdSource.AMAZON || (slot.source() == IdSource.FIELD && random.nextInt(4) == 0)) {
            dataCenter
                    .put("@class", "com.netflix.appinfo.AmazonInfo")
                    .put("name", "Amazon")
                    .putObject("metadata")
                    .put("instance-id", slot.source() == IdSource.AMAZON ? slot.id() : "i-0abc")
                    .put("availability-zone", any("us-east-1a", "us-east-1b"));
        } else {
            dataCenter
                    .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                    .put("name", any("MyOwn", "MyOwn", "Netflix"));
        }
    }

    private void addVip(ObjectNode instance, String field) {
        String vip = random.nextInt(5) == 0 ? any(vips) + ',' + any(vips) : any(vips);
        if (random.nextInt(6) != 0) {
            instance.put(field, random.nextInt(20) == 0 ? vip.toUpperCase(Locale.ROOT) : vip);
        }
    }
}
