// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Writes texts as labels of DNS names, and reads them. DNS does not distinguish upper and lower case, and many programs
 * accept only letters, digits, hyphens and underscores. So all letters become lower case, and each other byte becomes two
 * hyphens and two hexadecimal digits: {@code a:b} is {@code a--3ab}. A hyphen before another hyphen is written the same way.
 */
final class DnsLabels {

    private static final String ESCAPE = "--";

    private DnsLabels() {}

    /** The label of a text. It may be longer than the 63 characters that DNS allows. */
    static String of(String text) {
        byte[] bytes = text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
        StringBuilder label = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            boolean isPlainHyphen = bytes[i] == '-' && (i + 1 == bytes.length || bytes[i + 1] != '-');
            if (isPlainHyphen || (isPlain(bytes[i]) && !(i == 0 && isProtocol(text)))) {
                label.append((char) bytes[i]);
            } else {
                label.append(ESCAPE)
                        .append(Character.forDigit((bytes[i] >> 4) & 15, 16))
                        .append(Character.forDigit(bytes[i] & 15, 16));
            }
        }
        return label.toString();
    }

    /** Whether a label marks the form of RFC 2782. As a part of a service's name, it gets its underscore escaped. */
    static boolean isProtocol(String label) {
        return label.equalsIgnoreCase("_tcp") || label.equalsIgnoreCase("_udp");
    }

    private static boolean isPlain(byte letter) {
        return (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9') || letter == '_';
    }

    /**
     * The texts of a name's labels in lower case, from left to right.
     *
     * @param end how many labels at the right end to leave out, the empty one of the root included
     * @return null if a label stands for no text
     */
    static @Nullable List<String> read(Name name, int end) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < name.labels() - end; i++) {
            String text = read(name.getLabel(i));
            if (text == null) {
                return null;
            }
            texts.add(text);
        }
        return texts;
    }

    /** The text of a label; its first byte is the length. */
    private static @Nullable String read(byte[] label) {
        ByteBuffer bytes = ByteBuffer.allocate(label.length);
        for (int i = 1; i < label.length; i++) {
            int escaped = escaped(label, i);
            bytes.put((byte) (escaped < 0 ? label[i] : escaped));
            i += escaped < 0 ? 0 : 3;
        }
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
            // No name of a service contains these, and ServiceIndex needs one of them.
            return text.chars().anyMatch(Character::isISOControl) ? null : text.toLowerCase(Locale.ROOT);
        } catch (CharacterCodingException notText) {
            return null;
        }
    }

    /** The byte that is escaped at a position, or -1 if there is none. */
    private static int escaped(byte[] label, int at) {
        if (at + 3 >= label.length || label[at] != '-' || label[at + 1] != '-') {
            return -1;
        }
        int high = Character.digit(label[at + 2], 16);
        int low = Character.digit(label[at + 3], 16);
        return high < 0 || low < 0 ? -1 : (high << 4) | low;
    }
}
