// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A place in a request that is otherwise valid.
 *
 * @param request builds the whole request around a value
 * @param isField whether the server is known to read this place
 */
record Slot(String name, UnaryOperator<ByteString> request, List<Filler> fillers, boolean isField) {

    /** The whole request. */
    static final Slot ROOT = new Slot("", value -> value, List.of(), false);

    /** A place within this one. */
    Slot child(String child, UnaryOperator<ByteString> around) {
        return new Slot((name + ' ' + child).strip(), value -> request.apply(around.apply(value)), List.of(), false);
    }

    /** A member of the JSON object in this place. It comes last, so it replaces a valid member of the same name. */
    Slot member(String validObject, String member) {
        String others = validObject.substring(1, validObject.length() - 1);
        String start = '{' + others + (others.isEmpty() ? "\"" : ",\"") + member + "\":";
        return child(member, value -> Filler.between(start, value, "}"));
    }

    /** The only element of the JSON array in this place. */
    Slot element() {
        return child("[0]", value -> Filler.between("[", value, "]"));
    }

    /** This place as a field: the first filler is sent in full size, however cheap its sample is. */
    Slot filled(List<Filler> with) {
        return new Slot(name, request, with, true);
    }

    /** This place as one that the server may ignore, such as a key of a map. */
    Slot sampled(List<Filler> with) {
        return new Slot(name, request, with, false);
    }
}
