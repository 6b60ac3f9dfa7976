// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reading a class can fail, because it may name classes that the application lacks. Stateless; thread: any. */
public final class Introspection {

    private static final Logger log = LoggerFactory.getLogger(Introspection.class);

    private Introspection() {}

    public static void ifReadable(String name, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | LinkageError missingClass) {
            log.debug("cannot find the properties that {} has read at startup", name, missingClass);
        }
    }
}
