// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static io.roster.server.admin.rollout.Prometheus.error;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.Objects;
import java.util.StringJoiner;

/** Decodes the response to an instant query. Only a complete and empty result passes. Stateless; thread: any. */
final class PrometheusDecoder {

    private static final ObjectReader JSON = new ObjectMapper().reader();
    private static final String FIRST_SERIES = "/data/result/0";

    /** Some releases list hints about a query's style among the warnings. */
    private static final String HINT = "PromQL info:";

    private PrometheusDecoder() {}

    /** @param isWhole false if the body is only the beginning of a large one */
    static Analysis decode(int status, byte[] body, boolean isWhole) {
        JsonNode response = isWhole ? parse(JSON, body) : MissingNode.getInstance();
        if (response.hasNonNull("error")) {
            return error(RolloutText.QUERY_REJECTED.of(
                    Text.shown(response.path("error").asText())));
        }
        if (status != 200) {
            return error(RolloutText.PROMETHEUS_STATUS.of(status));
        }
        JsonNode first = isWhole ? response.at(FIRST_SERIES) : parse(JSON.at(FIRST_SERIES), body);
        if (first.isObject()) {
            return new Analysis(
                    Analysis.State.FAILED,
                    RolloutText.QUERY_RETURNED.of(Text.shown(labels(first)), Text.shown(value(first))));
        }
        String type = response.at("/data/resultType").asText();
        if (type.equals("scalar") || type.equals("string")) {
            return error(RolloutText.QUERY_NOT_SERIES.of(type));
        }
        boolean isEmpty = response.path("status").asText().equals("success")
                && (type.equals("vector") || type.equals("matrix"))
                && response.at("/data/result").isArray()
                && first.isMissingNode();
        return isEmpty ? passedIfComplete(response) : error(RolloutText.PROMETHEUS_MALFORMED.of());
    }

    /** Prometheus and Thanos warn of a store that did not respond. VictoriaMetrics has a field for that. */
    private static Analysis passedIfComplete(JsonNode response) {
        for (JsonNode warning : response.path("warnings")) {
            if (!warning.asText().startsWith(HINT)) {
                return error(RolloutText.QUERY_PARTIAL.of(Text.shown(warning.asText())));
            }
        }
        return response.path("isPartial").asBoolean()
                ? error(RolloutText.QUERY_PARTIAL.of("isPartial"))
                : Analysis.PASSED;
    }

    private static JsonNode parse(ObjectReader reader, byte[] body) {
        try {
            return Objects.requireNonNullElse(reader.readTree(body), MissingNode.getInstance());
        } catch (IOException malformed) {
            return MissingNode.getInstance();
        }
    }

    private static String labels(JsonNode series) {
        JsonNode metric = series.path("metric");
        StringJoiner labels = new StringJoiner(", ", metric.path("__name__").asText() + '{', "}");
        metric.fieldNames().forEachRemaining(name -> {
            if (!name.equals("__name__")) {
                labels.add(name + '=' + metric.get(name));
            }
        });
        return labels.toString();
    }

    /** The newest sample of a range. A native histogram has no single value. */
    private static String value(JsonNode series) {
        JsonNode range = series.path("values");
        JsonNode sample = range.isEmpty() ? series.path("value") : range.path(range.size() - 1);
        return sample.path(1).asText("?");
    }
}
