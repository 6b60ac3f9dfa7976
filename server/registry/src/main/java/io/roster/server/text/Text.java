// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/**
 * The one rule for text from clients, whatever the protocol. Text must be well-formed Unicode: a surrogate without its
 * partner has no UTF-8 encoding, so another protocol would show a different text. Control characters are refused because
 * they can forge lines in logs and consoles.
 */
public final class Text {

    private static final int MAX_SHOWN = 300;

    /** gRPC sends an error three times in its trailers, and clients accept 8 KiB of these. */
    private static final int MAX_ERROR = 2_000;

    private Text() {}

    /**
     * The beginning of a text that a client has sent about itself, without control characters. Operators see no more of it, and
     * the rest would need memory as long as the client is connected.
     */
    public static String shown(String text) {
        if (text.length() <= MAX_SHOWN && text.chars().noneMatch(Character::isISOControl)) {
            return text;
        }
        StringBuilder shown = new StringBuilder(Math.min(MAX_SHOWN, text.length()));
        text.codePoints()
                .limit(MAX_SHOWN)
                .forEach(point -> shown.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return shown.toString();
    }

    /** An error message without its middle if it is too long. Messages can repeat a value of any size from a request. */
    public static String shortened(String message) {
        return message.length() <= MAX_ERROR
                ? message
                : message.substring(0, MAX_SHOWN) + "..." + message.substring(message.length() - MAX_SHOWN);
    }

    /** Whether a text is a valid name: no white space, control, formatting, bidi or zero-width characters. */
    public static boolean isName(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c == 0x7f || c >= 0x80) {
                return c >= 0x80 && hasOnlyNameCharacters(text, i);
            }
        }
        return true;
    }

    private static boolean hasOnlyNameCharacters(String text, int from) {
        return text.substring(from).codePoints().noneMatch(Text::isForbiddenInNames);
    }

    private static boolean isForbiddenInNames(int point) {
        if (isInvisible(point)) {
            return true;
        }
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.UNASSIGNED -> true;
            default -> false;
        };
    }

    /**
     * Whether a letter or mark shows nothing, so that two different names would look the same: the characters of Unicode's
     * property Default_Ignorable_Code_Point whose category would allow them.
     */
    private static boolean isInvisible(int point) {
        return point == 0x034f
                || (point >= 0x115f && point <= 0x1160)
                || (point >= 0x17b4 && point <= 0x17b5)
                || (point >= 0x180b && point <= 0x180f)
                || point == 0x3164
                || (point >= 0xfe00 && point <= 0xfe0f)
                || point == 0xffa0
                || (point >= 0xe0100 && point <= 0xe01ef);
    }

    /** Whether a text is a valid value: well-formed, and without control characters other than tabs and line ends. */
    public static boolean isValue(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' ? c != '\t' && c != '\n' && c != '\r' : c >= 0x7f && c < 0xa0) {
                return false;
            }
            if (Character.isSurrogate(c)) {
                if (i + 1 == text.length() || !Character.isSurrogatePair(c, text.charAt(i + 1))) {
                    return false;
                }
                i++;
            }
        }
        return true;
    }

    /** Whether a text is a valid value in one line, without characters that change the order in which text is shown. */
    public static boolean isLine(String text) {
        return isValue(text)
                && text.indexOf('\t') < 0
                && text.indexOf('\n') < 0
                && text.indexOf('\r') < 0
                && !hasBidiControl(text);
    }

    /** Whether a text has a character that changes the order in which text is shown: Unicode's property Bidi_Control. */
    public static boolean hasBidiControl(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == 0x061c
                    || (c >= 0x200e && c <= 0x200f)
                    || (c >= 0x202a && c <= 0x202e)
                    || (c >= 0x2066 && c <= 0x2069)) {
                return true;
            }
        }
        return false;
    }

    /** {@code host:port}; an IPv6 address stands in one pair of brackets, however it is spelled. */
    public static String address(String host, int port) {
        return (host.indexOf(':') < 0 ? host : '[' + Host.withoutBrackets(host) + ']') + ':' + port;
    }

    /** What stands before the port of an address; empty if it has none. */
    public static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }
}
