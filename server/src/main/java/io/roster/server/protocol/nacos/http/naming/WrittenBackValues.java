// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Leaves out of a request what its sender has only read from a drained instance. Nacos's API shows a drain as {@code
 * enabled=false} or {@code weight=0}, and tools write all fields back. If that value were stored, it would outlast the
 * drain. A request that names only one value is no such copy, and counts as it is. Thread: any.
 */
record WrittenBackValues(RouteGroups groups, Registry registry, DurableDrains drains) {

    /**
     * The values that an update means to override.
     *
     * @param found null if the instance is not registered, for example while its application restarts
     */
    InstanceOverride meant(
            Exchange exchange,
            ServiceName service,
            InstanceKey key,
            @Nullable ClaimView found,
            InstanceOverride given) {
        if (!namesSeveralValues(exchange.parameters())) {
            return given;
        }
        InstanceOverride meant = given.withoutEffectOf(drainsOf(service, key, found));
        // An instance that a drain keeps listed is shown as enabled, and that value would end the drain.
        boolean repeatsEnabled = Boolean.TRUE.equals(given.enabled())
                && !Objects.equals(given.weight(), meant.weight())
                && (found == null || found.effective().isEnabled());
        return repeatsEnabled ? meant.withoutEnabled() : meant;
    }

    /** @param found null if the instance is not registered */
    List<Drain> drainsOf(ServiceName service, InstanceKey key, @Nullable ClaimView found) {
        return found == null
                ? drains.entry(service, registry.instanceNames().stored(service, key))
                        .drains()
                : found.drains();
    }

    /**
     * Continues with the persistent instance that a registration means. Tools update these by registering them again,
     * whereas an ephemeral one is registered by its own application.
     */
    void withMeant(Exchange exchange, ServiceName service, Instance given, Consumer<Instance> then) {
        if ((given.isEnabled() && given.weight() > 0) || !namesSeveralValues(exchange.parameters())) {
            then.accept(given);
            return;
        }
        InstanceKey key = given.key();
        // The tool may have read the drain from another member.
        groups.answerWhenCurrent(
                exchange,
                current -> current.answerWhen(
                        registry.claimsAt(service, key.ip(), key.port()),
                        claims -> then.accept(meant(given, InstanceSearch.find(claims, key, true)))));
    }

    private static Instance meant(Instance given, @Nullable ClaimView present) {
        return present == null
                ? given
                : valuesOf(present.registration().instance())
                        .patchedWith(valuesOf(given).withoutEffectOf(present.drains()))
                        .applyTo(given);
    }

    private static InstanceOverride valuesOf(Instance instance) {
        return new InstanceOverride(instance.isEnabled(), instance.weight(), null);
    }

    private static boolean namesSeveralValues(Parameters parameters) {
        boolean hasEnabled = parameters.has("enabled") || parameters.has("enable");
        return Stream.of("weight", "metadata").filter(parameters::has).count() + (hasEnabled ? 1 : 0) > 1;
    }
}
