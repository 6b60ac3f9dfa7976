// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * A namespace that an operator has created. Services may also be in namespaces that no operator has created.
 *
 * @param id the value of {@link ServiceName#namespace}
 * @param name the name that people see
 * @param description free text
 * @param parent the id of the namespace from which it inherits, or empty
 */
public record Namespace(String id, String name, String description, String parent) {

    private static final String LOAD_TEST_PREFIX = "load-test-";
    private static final Pattern LOAD_TEST = Pattern.compile(LOAD_TEST_PREFIX + "[0-9a-f]{16}");

    /** A namespace that does not inherit. */
    public Namespace(String id, String name, String description) {
        this(id, name, description, "");
    }

    /** A namespace that no operator has described. */
    public static Namespace plain(String id) {
        return new Namespace(id, id, "");
    }

    /** A new ID for the instances of a load test. */
    public static String newLoadTestId() {
        return LOAD_TEST_PREFIX
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Whether an ID is one of {@link #newLoadTestId}. No migration or pairing copies such a namespace. */
    public static boolean isOfLoadTest(String id) {
        return id.startsWith(LOAD_TEST_PREFIX) && LOAD_TEST.matcher(id).matches();
    }

    public Namespace withParent(String newParent) {
        return new Namespace(id, name, description, newParent);
    }
}
