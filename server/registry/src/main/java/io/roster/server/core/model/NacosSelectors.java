// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.Map;
import java.util.Objects;

/** The selectors of Nacos, such as <code>{"type": "label", "expression": "..."}</code>. Roster applies none. Stateless. */
public final class NacosSelectors {

    private static final String TYPE = "type";
    private static final String EXPRESSION = "expression";

    private NacosSelectors() {}

    /** Whether a selector selects everything. */
    public static boolean isNone(Map<String, String> selector) {
        return selector.isEmpty() || "none".equals(selector.get(TYPE));
    }

    /**
     * Rejects a new selector of a service. Tools write the stored one back with other settings, in their own format.
     *
     * @throws RegistryException INVALID_ARGUMENT
     */
    public static void check(Map<String, String> given, Map<String, String> stored) {
        boolean isStored = given.equals(stored)
                || (given.containsKey(EXPRESSION)
                        && Objects.equals(given.get(TYPE), stored.get(TYPE))
                        && Objects.equals(given.get(EXPRESSION), stored.get(EXPRESSION)));
        if (!isNone(given) && !isStored) {
            throw rejection(given, "select instances with clusters or zone-aware routing");
        }
    }

    /**
     * Rejects a selector in a request for a list of services.
     *
     * @throws RegistryException INVALID_ARGUMENT
     */
    public static void checkOfList(Map<String, String> given) {
        if (!isNone(given)) {
            throw rejection(given, "filter the list in the client");
        }
    }

    private static RegistryException rejection(Map<String, String> given, String remedy) {
        return RegistryException.invalid(
                "selector.type", given.getOrDefault(TYPE, ""), "none, because Roster applies no selectors; " + remedy);
    }
}
