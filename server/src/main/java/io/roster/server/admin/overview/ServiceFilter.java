// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.TimelineEvent;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServicePast;
import io.roster.server.security.audit.AuditTargets;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the events that concern one service. Immutable; not for an event loop.
 *
 * @param configs tests the key under which a configuration is stored
 */
record ServiceFilter(ServicePast past, Predicate<ConfigKey> configs) implements Predicate<TimelineEvent> {

    /** A configuration and a service may have the same name, so only the action shows which one a target is. */
    private static final Pattern CONFIG_ACTION = Pattern.compile("^Config[.A-Z]|^Secrets\\.|/cs/");

    private static final Pattern CONFIG_TARGET = Pattern.compile("([^/ ]+)/([^/]+)/(\\S+)");

    /** Accepts all configurations that the service could use. Waits for the registry. */
    static ServiceFilter of(ServiceName service, Registry registry, ConfigState state) {
        ServicePast past = registry.facts(service)
                .thenCompose(facts -> registry.histories().past(service, facts.zones()))
                .join();
        List<String> nearestFirst = state.lineage().withAncestors(service.namespace());
        return new ServiceFilter(
                past,
                key -> nearestFirst.contains(key.namespace())
                        && nearestFirst.stream()
                                .takeWhile(namespace -> !namespace.equals(key.namespace()))
                                .map(namespace -> state.find(key.in(namespace)))
                                .noneMatch(override -> override != null && override.current() != null));
    }

    /** @param used keys in the namespace of the service */
    ServiceFilter withOnly(Set<ConfigKey> used) {
        return new ServiceFilter(
                past, configs.and(key -> used.contains(key.in(past.service().namespace()))));
    }

    @Override
    public boolean test(TimelineEvent event) {
        return switch (event.getKindCase()) {
            case CONFIG -> configs.test(Names.of(event.getConfig().getKey()));
            case ACTION ->
                concerns(event.getAction().getAction(), event.getAction().getTarget(), event.getAtMs());
            // Members read these from the history of the service.
            case DEPLOYMENT, INSTANCE -> true;
            case KIND_NOT_SET -> false;
        };
    }

    private boolean concerns(String action, String target, long atMs) {
        if (CONFIG_ACTION.matcher(action).find()) {
            Matcher key = CONFIG_TARGET.matcher(target);
            return key.lookingAt() && configs.test(new ConfigKey(key.group(1), key.group(2), key.group(3)));
        }
        Drain drain = AuditTargets.drainOf(target);
        return drain == null
                ? AuditTargets.names(target, past.service())
                : drain.scope().has(past.service()) && covers(drain, atMs);
    }

    /** The audit log names no services for a drain. A held one also covers instances that came later. */
    private boolean covers(Drain drain, long atMs) {
        ServiceFacts then = past.at(Math.max(atMs, past.knownSinceMs()));
        return then.instances().stream().anyMatch(each -> then.matches(drain, each))
                || past.present().stream()
                        .flatMap(each -> each.drains().stream())
                        .anyMatch(each -> each.selector().isSame(drain.selector()));
    }
}
