// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import com.google.common.collect.Lists;
import io.roster.server.admin.diagnosis.HealthOperations;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The health of instances. Thread: any. */
final class StatusCalls {

    /** The parameter that contains a service as {@code namespace##group@@name} or {@code group@@name}. */
    static final String KEY = "key";

    private static final String NAMESPACE_SEPARATOR = "##";

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final AccessControl access;
    private final HealthOperations healthOperations;
    private final FormReader reader;
    private final InstanceSearch search;

    StatusCalls(
            Registry registry,
            AuthorizedRegistry commands,
            AccessControl access,
            HealthOperations healthOperations,
            FormReader reader,
            InstanceSearch search) {
        this.registry = registry;
        this.commands = commands;
        this.access = access;
        this.healthOperations = healthOperations;
        this.reader = reader;
        this.search = search;
    }

    private record Statuses(List<String> ips) {}

    /** The instances of a service, each with its health. */
    void list(Exchange exchange) {
        access.authorizeAny(exchange.caller(), Role.READ, exchange.action());
        ServiceName service = service(exchange.parameters());
        access.authorize(exchange.caller(), Role.READ, service, exchange.action());
        List<String> ips = Lists.transform(registry.snapshot(service).all().instances(), StatusCalls::status);
        exchange.json(200, new Statuses(ips));
    }

    private ServiceName service(Parameters parameters) {
        String key = parameters.required(KEY);
        int split = key.indexOf(NAMESPACE_SEPARATOR);
        Map<String, String> named = new HashMap<>();
        named.put("serviceName", split < 0 ? key : key.substring(split + NAMESPACE_SEPARATOR.length()));
        if (split >= 0) {
            named.put("namespaceId", key.substring(0, split));
        }
        return reader.service(new Parameters(named));
    }

    private static String status(Instance instance) {
        return instance.key().ip() + ':' + instance.key().port() + '_' + instance.isHealthy();
    }

    /**
     * Sets the health of a persistent instance. As in Nacos, the request is refused while heartbeats or a health check decide
     * about it.
     */
    void set(Exchange exchange, ServiceName service) {
        Parameters parameters = exchange.parameters();
        if (!parameters.has("healthy") && !parameters.has("valid")) {
            throw HttpError.missing("healthy");
        }
        boolean isHealthy = parameters.flag("healthy", "valid", true);
        search.find(exchange, service, found -> {
            Instance instance = found.effective();
            if (!instance.isPersistent() || healthOperations.isChecked(service, instance)) {
                throw NacosError.badRequest(
                        ErrorCode.STILL_CHECKED,
                        "health check is still working, service: " + GroupedName.of(service) + ", cluster: "
                                + instance.key().cluster());
            }
            NacosCalls.execute(commands, exchange, new SetHealth(service, instance.key(), isHealthy));
        });
    }
}
