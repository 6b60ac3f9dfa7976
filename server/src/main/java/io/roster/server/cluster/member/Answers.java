// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import com.google.common.collect.Maps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * What the members of a cluster have answered, and which of them have not. Immutable.
 *
 * @param byServer by the names of the members; this server, if it is among them, comes first with an empty name
 * @param failed the members that were asked, but rejected the question or did not answer in time
 * @param disconnected the members that could not be asked
 */
public record Answers<A>(Map<String, A> byServer, List<String> failed, List<String> disconnected) {

    /** The answers of the other members to a standalone server. */
    public static <A> Answers<A> none() {
        return new Answers<>(Map.of(), List.of(), List.of());
    }

    public Collection<A> values() {
        return byServer.values();
    }

    /** The members without an answer, sorted. */
    public List<String> silent() {
        return Stream.concat(failed.stream(), disconnected.stream()).sorted().toList();
    }

    /** Names the silent members; empty if all have answered. */
    public String problem() {
        return problemSentence().text();
    }

    /** The {@link #problem} for translation. */
    public Sentence problemSentence() {
        String silent = String.join(", ", silent());
        return silent.isEmpty() ? Sentence.EMPTY : CommonText.NO_ANSWER.of(silent);
    }

    /** The error for something that no answer contains. A silent member may still have it. */
    public RegistryException notFound(CharSequence text) {
        return RegistryException.notFound(
                problem().isEmpty() ? text : ErrorText.AS_FAR_AS_KNOWN.of(text, problemSentence()));
    }

    /** These answers and that of this server. */
    public Answers<A> withOwn(A own) {
        Map<String, A> all = new TreeMap<>(byServer);
        all.put("", own);
        return new Answers<>(all, failed, disconnected);
    }

    /** These answers, with the members that did not answer a related question counted as failed. */
    public Answers<A> withSilent(List<String> members) {
        List<String> all = Stream.concat(failed.stream(), members.stream())
                .distinct()
                .filter(each -> !disconnected.contains(each))
                .toList();
        return new Answers<>(byServer, all, disconnected);
    }

    /** Converts each answer, given the name of its member. */
    public <B> Answers<B> map(BiFunction<String, A, B> conversion) {
        return new Answers<>(new TreeMap<>(Maps.transformEntries(byServer, conversion::apply)), failed, disconnected);
    }
}
