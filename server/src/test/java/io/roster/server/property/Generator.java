// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Draws the random values of one try of a {@link Property}: always the same ones for the same seed. Used by one thread. */
public final class Generator implements RandomGenerator {

    private static final int MAX_SHOWN = 10_000;

    /** Invisible characters, and halves of surrogate pairs. */
    private static final String UNUSUAL =
            "\u0000\t\n\r\u001b\u007f\u0085\u00a0\u200b\u202e\u2028\ufeff\uffff\ud800\udc00";

    private final SplittableRandom random;
    private final AcceptedShares shares;
    private final List<Object> shown = new ArrayList<>();

    Generator(long seed, AcceptedShares shares) {
        this.random = new SplittableRandom(seed);
        this.shares = shares;
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    /** One of some values. */
    public <T> T pick(List<T> values) {
        return values.get(nextInt(values.size()));
    }

    /** An index of the weights: each comes as often as its weight says. */
    public int weighted(int... weights) {
        int sum = 0;
        for (int weight : weights) {
            sum += weight;
        }
        int index = 0;
        for (int left = nextInt(sum); left >= weights[index]; index++) {
            left -= weights[index];
        }
        return index;
    }

    public <T> List<T> list(int minSize, int maxSize, Supplier<T> element) {
        int size = nextInt(minSize, maxSize + 1);
        List<T> list = new ArrayList<>(size);
        while (list.size() < size) {
            list.add(element.get());
        }
        return list;
    }

    /** Any bytes. */
    public byte[] bytes(int maxLength) {
        byte[] bytes = new byte[nextInt(maxLength + 1)];
        nextBytes(bytes);
        return show(bytes);
    }

    /** A text of these characters. */
    public String text(String characters, int minLength, int maxLength) {
        return show(list(minLength, maxLength, () -> characters.charAt(nextInt(characters.length()))).stream()
                .map(String::valueOf)
                .collect(Collectors.joining()));
    }

    /** Any text: also with invisible characters and malformed ones. */
    public String text(int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int left = nextInt(maxLength + 1); left > 0; left--) {
            text.append(
                    switch (nextInt(4)) {
                        case 0 -> UNUSUAL.charAt(nextInt(UNUSUAL.length()));
                        case 1 -> (char) nextInt(Character.MAX_VALUE + 1);
                        default -> (char) nextInt(' ', 127);
                    });
        }
        return show(text.toString());
    }

    /** The report of a failure contains this value. Bytes are shown in hexadecimal. */
    public <T> T show(T value) {
        shown.add(value);
        return value;
    }

    /**
     * Counts an input that was accepted or refused. At the end, the property fails if too few inputs with this label were
     * accepted: a test with invalid inputs would also pass if the server refused each of them.
     *
     * @param minPercent the lowest share that passes: far below the usual one, because inputs are random
     */
    public void count(String label, boolean isAccepted, double minPercent) {
        shares.count(label, isAccepted, minPercent);
    }

    /** What was drawn, for the report of a failure. */
    String shown() {
        String text = shown.stream()
                .map(value -> value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString())
                .collect(Collectors.joining("\n  "));
        return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "...";
    }
}
