// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.demo;

import com.google.common.primitives.Ints;
import io.roster.proto.v1.Configuration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The configuration that the sample applications read, and their rule for it. Stateless. */
final class SampleConfig {

    private static final int MAX_POOL_SIZE = 100;
    private static final Pattern POOL_SIZE = Pattern.compile("(?m)^pool-size:([^#\\r\\n]*)");

    private SampleConfig() {}

    static String content(SampleApplication app, int poolSize) {
        return """
            # Sample data. The application rejects a pool-size outside 1 to %s.
            pool-size: %s
            database:
              name: %s-%s
              timeout: 2s
            logging:
              level: info
            """.formatted(MAX_POOL_SIZE, poolSize, app.name(), app.namespace());
    }

    /** Why an application rejects a version; empty if it applies it. */
    static String problem(Configuration config) {
        if (!config.hasContent()) {
            return "length: " + config.getLength() + " bytes (expected: at most 64 KiB)";
        }
        Matcher size = POOL_SIZE.matcher(config.getContent());
        String value = size.find() ? size.group(1).strip() : "missing";
        Integer number = Ints.tryParse(value);
        return number != null && number >= 1 && number <= MAX_POOL_SIZE
                ? ""
                : "pool-size: " + value + " (expected: 1 to " + MAX_POOL_SIZE + ')';
    }
}
