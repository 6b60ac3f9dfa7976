// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Why a file or a request is not JSON of its format, in its own terms. Jackson's own message may quote a value, and
 * so a password that stands in the place of its hash.
 *
 * @param problem follows the name of the file
 */
public record JsonProblem(String problem, String expected) {

    private static final Pattern DUPLICATE = Pattern.compile("Duplicate (?:field|Object property) ['\"](\\w+)['\"]");

    /** Describes a failure. The format says what the whole input should be. */
    public static JsonProblem of(JsonProcessingException failure, String format) {
        List<JsonMappingException.Reference> path =
                failure instanceof JsonMappingException mapping ? mapping.getPath() : List.of();
        if (failure instanceof UnrecognizedPropertyException unknown) {
            String parent = path.size() > 1 ? " in " + key(path.subList(0, path.size() - 1)) : "";
            return new JsonProblem(
                    "has the unknown key " + Text.shown(unknown.getPropertyName()) + parent + at(failure),
                    unknown.getKnownPropertyIds().stream()
                            .map(String::valueOf)
                            .sorted()
                            .collect(Collectors.joining(", ", "one of ", "")));
        }
        Class<?> wanted = wantedType(failure);
        if (wanted != null) {
            return path.isEmpty()
                    ? new JsonProblem("is not one JSON object" + at(failure), format)
                    : new JsonProblem("has a value of the wrong type for " + key(path) + at(failure), describe(wanted));
        }
        Matcher duplicate = DUPLICATE.matcher(String.valueOf(failure.getOriginalMessage()));
        return duplicate.lookingAt()
                ? new JsonProblem(
                        "has the key " + duplicate.group(1) + " twice" + at(failure), "each key once in an object")
                : new JsonProblem(
                        "is not valid JSON" + at(failure),
                        "keys and strings in double quotes, commas only between values, matching brackets and no comments");
    }

    private static @Nullable Class<?> wantedType(JsonProcessingException failure) {
        if (failure instanceof MismatchedInputException mismatch) {
            return mismatch.getTargetType() == null ? Object.class : mismatch.getTargetType();
        }
        return failure.getCause() instanceof InputCoercionException outOfRange ? outOfRange.getTargetType() : null;
    }

    private static String describe(Class<?> type) {
        if (type == String.class) {
            return "a string in double quotes";
        } else if (type == Integer.class || type == int.class) {
            return "a whole number of at most " + Integer.MAX_VALUE + ", without a unit";
        } else if (type == Boolean.class) {
            return "true or false";
        }
        return Collection.class.isAssignableFrom(type)
                ? "a list in [ ], with commas between its values"
                : "an object in { }";
    }

    /** Such as {@code issuers[0].scopes}. */
    private static String key(List<JsonMappingException.Reference> path) {
        return path.stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + ']' : '.' + step.getFieldName())
                .collect(Collectors.joining())
                .replaceFirst("^\\.", "");
    }

    private static String at(JsonProcessingException failure) {
        JsonLocation location = failure.getLocation();
        return location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
    }
}
