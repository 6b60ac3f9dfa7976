// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Host;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word that people search for, in names of services and in what instances have. Case does not count. Immutable. */
public final class SearchWord {

    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_WORDS = 8;
    private static final Pattern WORD = Pattern.compile("\\S+", Pattern.UNICODE_CHARACTER_CLASS);
    private static final Pattern ADDRESS = Pattern.compile("(.*):([0-9]{1,5})");

    private final String text;

    /** The {@link Host#canonical} host in the word; empty if it has only a port. */
    private final String host;

    /** Negative if the word has none. */
    private final int port;

    private final boolean isAddress;

    public SearchWord(String text) {
        Matcher address = ADDRESS.matcher(text);
        boolean isIp = Host.address(text) != null;
        boolean hasPort = !isIp
                && address.matches()
                && (address.group(1).indexOf(':') < 0
                        || text.startsWith("[")
                        || Host.address(address.group(1)) != null);
        this.text = text;
        this.isAddress = hasPort || isIp;
        this.host = Host.canonical(hasPort ? address.group(1) : text);
        this.port =
                hasPort ? Integer.parseInt(address.group(2)) : text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
    }

    /** Splits the text of a request. Throws INVALID_ARGUMENT if it is too long. */
    public static List<SearchWord> allIn(String text) {
        List<String> words = text.length() > MAX_CHARACTERS
                ? List.of(text)
                : WORD.matcher(text).results().map(MatchResult::group).toList();
        if (text.length() > MAX_CHARACTERS || words.size() > MAX_WORDS) {
            throw RegistryException.invalid("text", text, ErrorText.FEW_WORDS.of(MAX_WORDS, MAX_CHARACTERS));
        }
        return words.stream().map(SearchWord::new).toList();
    }

    public boolean isIn(String name) {
        return contains(name, text);
    }

    /** Whether it matches an instance, or the application of its client. */
    public boolean matches(Instance instance, String app) {
        InstanceKey key = instance.key();
        if (isAddress) {
            return (port < 0 || key.port() == port) && (host.isEmpty() || host.equals(Host.canonical(key.ip())));
        }
        if (key.port() == port || begins(key.ip()) || isIn(app)) {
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

    @Override
    public String toString() {
        return text;
    }

    private boolean begins(String ip) {
        return ip.regionMatches(true, 0, text, 0, text.length())
                || (ip.startsWith("[") && ip.regionMatches(true, 1, text, 0, text.length()));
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
