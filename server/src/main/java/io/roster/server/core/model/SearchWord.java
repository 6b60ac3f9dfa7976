// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word that people search for, in names of services and in what instances have. Case does not count. Immutable. */
public final class SearchWord {

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[(.+)]|([^:]*)):([0-9]{1,5})");

    private final String text;

    /** The address that an instance must have; empty if any, or if the word is no whole address. */
    private final String ip;

    /** Negative if the word has none. */
    private final int port;

    private final boolean isAddress;

    public SearchWord(String text) {
        Matcher address = ADDRESS.matcher(text);
        boolean hasPort = address.matches();
        this.text = text;
        this.isAddress = hasPort || IpNetwork.literal(text) != null;
        this.ip = hasPort ? address.group(address.group(1) == null ? 2 : 1) : isAddress ? text : "";
        this.port =
                hasPort ? Integer.parseInt(address.group(3)) : text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
    }

    public boolean isIn(String name) {
        return contains(name, text);
    }

    /** Whether it matches an instance, or the application of its client. */
    public boolean matches(Instance instance, String app) {
        InstanceKey key = instance.key();
        if (isAddress) {
            return (ip.isEmpty() || key.ip().equalsIgnoreCase(ip)) && (port < 0 || key.port() == port);
        }
        if (key.port() == port || key.ip().regionMatches(true, 0, text, 0, text.length()) || isIn(app)) {
            return true;
        }
        int equals = text.indexOf('=');
        if (equals > 0) {
            String value = instance.metadata().get(text.substring(0, equals));
            return value != null && contains(value, text.substring(equals + 1));
        }
        return !instance.metadata().isEmpty()
                && instance.metadata().values().stream().anyMatch(this::isIn);
    }

    private static boolean contains(String whole, String part) {
        for (int i = 0; i + part.length() <= whole.length(); i++) {
            if (whole.regionMatches(true, i, part, 0, part.length())) {
                return true;
            }
        }
        return false;
    }
}
