// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.base.Splitter;
import io.roster.proto.v1.ExplainResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import java.util.List;

/** {@code Operator/Explain} for curl or a browser. Its parameters have the names of the Nacos API. Thread: any. */
public record ExplainRoute(
        AccessControl access, PrincipalUsages usages, NativeDecoder decoder, Explanations explanations) {

    private record Fact(String topic, String text, boolean reason) {}

    private record State(String kind, long sinceMs, String cause) {}

    private record Answer(List<State> states, String traffic, boolean listed, List<Fact> facts) {

        static Answer of(ExplainResponse explanation) {
            return new Answer(
                    explanation.getStatesList().stream()
                            .map(state -> new State(state.getKind().name(), state.getSinceMs(), state.getCause()))
                            .toList(),
                    explanation.getTraffic(),
                    explanation.getListed(),
                    explanation.getFactsList().stream()
                            .map(fact -> new Fact(fact.getTopic(), fact.getText(), fact.getReason()))
                            .toList());
        }
    }

    public void addTo(Router router) {
        router.add("GET", "/v1/roster/explain", PlainApi.INSTANCE, Permission.OPERATE, this::explain);
    }

    private void explain(Exchange exchange) {
        usages.countRequest(exchange.caller().authenticatedName());
        Parameters parameters = exchange.parameters();
        ServiceName service = service(parameters);
        access.authorize(exchange.caller(), Role.OPERATE, service, exchange.action());
        exchange.answerWhen(
                explanations.explain(
                        exchange.caller(),
                        service,
                        key(parameters),
                        view(parameters),
                        parameters.text("user", ""),
                        parameters.text("caller", "")),
                explanation -> exchange.data(Answer.of(explanation)));
    }

    /** The name may be {@code group@@name}. */
    private ServiceName service(Parameters parameters) {
        String[] name = parameters.required("serviceName").split("@@", 2);
        String group = name.length > 1 ? name[0] : parameters.text("groupName", "");
        return decoder.limits().service(parameters.text("namespaceId", ""), group, name[name.length - 1]);
    }

    private InstanceKey key(Parameters parameters) {
        String ip = parameters.required("ip");
        parameters.required("port");
        String cluster = parameters.text("clusterName", parameters.text("cluster", ""));
        return decoder.limits().key(ip, parameters.number("port", 0, 0, 65_535), cluster);
    }

    private View view(Parameters parameters) {
        // The decoder rejects far fewer; the limit only bounds the work.
        Splitter names = Splitter.on(',').trimResults().omitEmptyStrings().limit(1_000);
        return decoder.view(io.roster.proto.v1.View.newBuilder()
                .addAllClusters(names.split(parameters.text("clusters", "")))
                .setHealthyOnly(parameters.flag("healthyOnly", false))
                .build());
    }
}
