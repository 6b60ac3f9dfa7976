// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import java.util.List;

/**
 * A key of the application, with values for it in YAML.
 *
 * @param effect the name of the behavior that the key changes
 */
record Setting(String key, Kind kind, String effect, List<String> values, List<String> unusableValues) {

    enum Kind {
        /** A change must be applied. */
        REFRESHABLE,
        /** Another property source has the key, so a change does nothing. */
        OVERRIDDEN,
        /** A change needs a restart, but an unusable value must be rejected. */
        STARTUP,
        /** A change needs a restart, and perhaps only that restart shows that the value is unusable. */
        LIBRARY
    }

    static final String FEIGN_TIMEOUT = "spring.cloud.openfeign.client.config.default.read-timeout";
    static final String WEBFLUX = "spring.cloud.gateway.server.webflux.";

    static final List<Setting> COMMON = List.of(
            refreshable("orders.discount", "10", "20").unusable("ten", "99"),
            refreshable("orders.currency", "USD", "CHF"),
            refreshable("orders.blocked", "[eve, max]", "[max]", "[]"),
            refreshable("orders.api-keys.ann", "a1", "a2"),
            refreshable("orders.api-keys.bob", "b1"),
            refreshable("orders.shipping.days", "5", "7").unusable("soon"),
            refreshable("orders.shipping.carrier", "post"),
            refreshable("pay.account", "main"),
            refreshable("pay.timeout", "500", "800").unusable("long"),
            refreshable("banner.width", "60", "80").unusable("wide", "-1"),
            refreshable("features.express", "true", "false"),
            refreshable("sms.sender", "shop", "billing"),
            refreshable("logging.level.root", "WARN").changing("other log"),
            refreshable("logging.level.web", "DEBUG", "ERROR").changing("web log"),
            refreshable("logging.level.com.example.audit", "DEBUG", "INFO")
                    .unusable("LOUD")
                    .changing("audit log"),
            refreshable("logging.level.money", "TRACE").changing("billing log"),
            of(Kind.LIBRARY, "logging.group.money", "com.example.billing").changing("billing log"),
            of(Kind.OVERRIDDEN, "orders.region", "north"),
            of(Kind.OVERRIDDEN, "orders.warehouse", "east"),
            of(Kind.STARTUP, "limits.max", "5", "6").unusable("many"),
            of(Kind.STARTUP, "mail.host", "second", "first"));

    static final List<Setting> SERVICE = List.of(
            of(Kind.LIBRARY, FEIGN_TIMEOUT, "70000", "80000").unusable("slow").changing("read timeout"),
            of(Kind.LIBRARY, "spring.cloud.loadbalancer.retry.max-retries-on-same-service-instance", "1", "2")
                    .changing("attempts"),
            of(Kind.LIBRARY, "spring.datasource.hikari.maximum-pool-size", "3", "1")
                    .unusable("0")
                    .changing("connections"));

    static final List<Setting> GATEWAY = List.of(
            routes(WEBFLUX + "routes"),
            refreshable(WEBFLUX + "default-filters", "['AddResponseHeader=Stage,blue']", "[PrefixPath=/all]")
                    .changing("routes"),
            refreshable(WEBFLUX + "discovery.locator.filters", "[PrefixPath='/found']", "[StripPrefix=2]")
                    .changing("discovered route"),
            refreshable(WEBFLUX + "discovery.locator.include-expression", "serviceId == 'stock'", "'false'")
                    .changing("discovered route"),
            of(Kind.LIBRARY, WEBFLUX + "httpclient.pool", "{type: fixed, max-connections: 5}")
                    .unusable("{type: fixed, max-connections: -5}")
                    .changing("connections"));

    static final List<Setting> MVC_GATEWAY = List.of(routes("spring.cloud.gateway.server.webmvc.routes"));

    /** Whether a property is this key, or a part of its value. */
    boolean covers(String property) {
        return property.equals(key) || property.startsWith(key + '.') || property.startsWith(key + '[');
    }

    private static Setting routes(String key) {
        String a = "{id: a, uri: 'lb://stock', predicates: [Path=/a/**], filters: [StripPrefix=1]}";
        String b = "{id: b, uri: 'lb://stock', predicates: [Path=/b/**]}";
        return refreshable(key, "[" + a + ", " + b + "]", "[" + a + "]", "[" + b + "]")
                .unusable("[" + a.replace("Path", "Road") + "]")
                .changing("routes");
    }

    private static Setting refreshable(String key, String... values) {
        return of(Kind.REFRESHABLE, key, values);
    }

    private static Setting of(Kind kind, String key, String... values) {
        return new Setting(key, kind, key, List.of(values), List.of());
    }

    private Setting unusable(String... unusable) {
        return new Setting(key, kind, effect, values, List.of(unusable));
    }

    private Setting changing(String behavior) {
        return new Setting(key, kind, behavior, values, unusableValues);
    }
}
