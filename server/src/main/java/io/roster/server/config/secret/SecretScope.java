// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import io.roster.server.config.ConfigKey;

/**
 * The configurations that may store a sealed value. Without it, a writer could copy the value to where they may decrypt.
 *
 * @param name {@code group/dataId}, or its beginning
 */
public record SecretScope(String namespace, String name, boolean isPrefix) {

    public boolean contains(ConfigKey key) {
        String stored = key.group() + '/' + key.dataId();
        return namespace.equals(key.namespace()) && (isPrefix ? stored.startsWith(name) : stored.equals(name));
    }

    @Override
    public String toString() {
        return namespace + '/' + name + (isPrefix ? "*" : "");
    }
}
