// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.google.common.base.CharMatcher;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.GrayRule;
import io.roster.server.protocol.nacos.model.ConfigNames;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.stream.Stream;

/** The rule of a gray version in the requests and responses of Nacos's admin API. Stateless; thread: any. */
final class GrayRuleForm {

    static final String NAME = "grayName";

    private static final String TYPE = "grayType";
    private static final String EXPRESSION = "grayRuleExp";

    /** Nacos combines labels and values with these. Taken as a part of one value, they would select no client. */
    private static final CharMatcher OPERATORS = CharMatcher.anyOf("=!,&|");

    private GrayRuleForm() {}

    /** The gray version that a request publishes. */
    static ConfigNames.Gray read(Parameters parameters) {
        String name = parameters.required(NAME);
        String expression = parameters.required(parameters.has("grayMatchRuleExp") ? "grayMatchRuleExp" : EXPRESSION);
        String type = parameters.text(TYPE, type(GrayRule.Kind.LABEL));
        GrayRule.Kind kind = Stream.of(GrayRule.Kind.values())
                .filter(each -> type(each).equals(type))
                .findFirst()
                .orElseThrow(() -> HttpError.illegal(TYPE, "the value should be tagv2, tag, beta or percent."));
        ConfigRules.expression(expression);
        GrayRule rule = new GrayRule(
                kind,
                kind == GrayRule.Kind.LABEL ? label(expression) : expression,
                parameters.number("grayPriority", 0, Integer.MIN_VALUE, Integer.MAX_VALUE));
        return new ConfigNames.Gray(name, ConfigRules.gray(name, rule));
    }

    /** A rule as JSON in a string. */
    static String write(GrayRule rule) {
        return object().put("type", type(rule.kind()))
                .put("version", "1.0.0")
                .put("expr", rule.expression())
                .put("priority", rule.priority())
                .toString();
    }

    /** Nacos has no rule for a share of the clients. */
    private static String type(GrayRule.Kind kind) {
        return switch (kind) {
            case ADDRESS -> "beta";
            case TAG -> "tag";
            case LABEL -> "tagv2";
            case PERCENT -> "percent";
        };
    }

    private static String label(String expression) {
        String[] parts = expression.split("=", 2);
        if (parts.length < 2 || Stream.of(parts).anyMatch(part -> part.isBlank() || OPERATORS.matchesAnyOf(part))) {
            throw HttpError.illegal(
                    EXPRESSION,
                    "it should be one label with one value, such as region=hz; publish a gray version for each value.");
        }
        return parts[0].strip() + '=' + parts[1].strip();
    }
}
