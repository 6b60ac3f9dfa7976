// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import io.roster.server.admin.diagnosis.Explanation;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.util.List;

/** What people ask with curl or a browser about one service. Thread: any. */
final class InspectionCalls extends NacosCalls {

    InspectionCalls(HttpContext context) {
        super(context);
    }

    private record Fact(String topic, String text, boolean reason) {}

    private record Answer(boolean listed, List<Fact> facts) {

        static Answer of(Explanation explanation) {
            return new Answer(
                    explanation.isListed(),
                    explanation.facts().stream()
                            .map(fact -> new Fact(fact.topic().name(), fact.text(), fact.isReason()))
                            .toList());
        }
    }

    /** Why consumers get an instance, or why they do not: the same as Operator/Explain. */
    void explain(Exchange exchange, ServiceName service) {
        Parameters parameters = exchange.parameters();
        exchange.answerWhen(
                operator.health()
                        .explain(
                                exchange.caller(),
                                service,
                                reader.key(parameters),
                                reader.view(parameters, parameters.text("clusters", "")),
                                parameters.text("user", ""),
                                parameters.text("caller", "")),
                explanation -> exchange.data(Answer.of(explanation)));
    }
}
