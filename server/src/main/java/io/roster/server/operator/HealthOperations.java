// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.operator;

import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.CheckView;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations for operators about the health of instances. Each method with a caller authorizes it first; a refusal is
 * thrown as a {@link RegistryException}. Thread: any; no method blocks.
 */
public final class HealthOperations {

    private final AuthorizedRegistry commands;
    private final Registry registry;
    private final AccessControl access;
    private final ActiveChecks checks;
    private final Function<ServiceName, String> dns;

    /**
     * @param dns see {@link ServerInfo#dns}
     */
    HealthOperations(AuthorizedRegistry commands, ActiveChecks checks, Function<ServiceName, String> dns) {
        this.commands = commands;
        this.registry = commands.registry();
        this.access = commands.access();
        this.checks = checks;
        this.dns = dns;
    }

    /** The health checks of a service for which this server connects to the instances, sorted by instance. */
    public CompletableFuture<List<CheckView>> checks(Caller caller, ServiceName service) {
        access.authorize(caller, Role.OPERATE, service, "ListHealthChecks");
        return checks.views(service);
    }

    /**
     * Why a view contains an instance or does not.
     *
     * @param user the name of the user, token or certificate that wants to read the service; empty: any
     */
    public CompletableFuture<Explanation> explain(
            Caller caller, ServiceName service, InstanceKey instance, View view, String user) {
        access.authorize(caller, Role.OPERATE, service, "Explain");
        List<Explanation.Fact> others = new ArrayList<>(List.of(permission(caller, service, user)));
        String dnsName = dns.apply(service);
        if (!dnsName.isEmpty()) {
            others.add(new Explanation.Fact(Explanation.Topic.DNS, dnsName, false));
        }
        return registry.claims(service)
                .thenCombine(
                        checks.views(service),
                        (claims, health) -> new Explainer(registry.snapshot(service), instance, view, registry.nowMs())
                                .explain(claims, health, others));
    }

    private Explanation.Fact permission(Caller caller, ServiceName service, String user) {
        boolean isRefused = access.isOn() && !user.isEmpty() && !access.may(caller, user, Role.READ, service);
        String text = !access.isOn()
                ? "every client may read the service: authentication is off"
                : user.isEmpty()
                        ? "only users with the role read see the service"
                        : "user " + user + (isRefused ? " may not read" : " may read") + " the service";
        return new Explanation.Fact(Explanation.Topic.PERMISSION, text, isRefused);
    }

    /**
     * Sets the health of a persistent instance. Refused (FAILED_PRECONDITION) while a health check decides about it, as in
     * Nacos.
     */
    public CompletableFuture<Long> setHealth(Caller caller, SetHealth command) {
        access.authorize(caller, Role.OPERATE, command.service(), "SetHealth");
        InstanceKey key = command.key();
        return registry.claimsAt(command.service(), key.ip(), key.port()).thenCompose(claims -> {
            if (claims.stream().anyMatch(claim -> isChecked(command, claim))) {
                throw RegistryException.precondition("the health check of " + key
                        + " is still working (expected: roster.check=none, or the checker NONE of its cluster)");
            }
            return Futures.<@Nullable Void>applied(ack -> commands.executeIfAuthorized(caller, command, ack))
                    .thenApply(Outcome::revision);
        });
    }

    private boolean isChecked(SetHealth command, ClaimView claim) {
        return claim.registration().instance().key().equals(command.key())
                && isChecked(command.service(), claim.effective());
    }

    /** Whether a health check decides about an instance. Its health cannot be set then. */
    public boolean isChecked(ServiceName service, Instance instance) {
        return checks.isOn()
                && instance.isPersistent()
                && HealthCheck.of(registry.settings(service), instance).isSome()
                && registry.limits().checked().allows(instance.key().ip());
    }
}
