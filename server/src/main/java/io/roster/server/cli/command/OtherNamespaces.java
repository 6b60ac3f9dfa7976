// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.ScopedSelector;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.core.model.Drain;
import io.roster.server.text.Shell;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Rejects a drain or undrain that has two readings: in the namespace of ROSTER_NAMESPACE, or in all. The server does not
 * know the variable, so the command asks it what the wider reading would reach.
 *
 * @param own the selection in the namespace of the variable
 */
record OtherNamespaces(Connection server, ScopedSelector own) {

    private static final String ALL = "*";

    /** @param isHeld whether the drain also covers instances that register later */
    void checkDrain(boolean isHeld) {
        if (isHeld) {
            throw ambiguous("a drain with --hold would also cover other namespaces");
        }
        DrainEffect effect = dryRun(everywhere());
        check(effect.getServicesList().stream().map(each -> each.getService().getNamespace()));
        if (effect.getTotal() > effect.getServicesCount()
                && effect.getTotal() > dryRun(own).getTotal()) {
            throw ambiguous("the command would also reach other namespaces");
        }
    }

    void checkUndrain() {
        ListDrainsRequest request =
                ListDrainsRequest.newBuilder().setScope(everywhere().getScope()).build();
        check(server.drains().listDrains(request).getDrainsList().stream()
                .filter(each -> selected(scoped(each.getSelector())).isSame(selected(own)))
                .flatMap(OtherNamespaces::namespacesOf));
    }

    private ScopedSelector everywhere() {
        return own.toBuilder()
                .setScope(own.getScope().toBuilder().setNamespace(ALL))
                .build();
    }

    private DrainEffect dryRun(ScopedSelector selector) {
        return server.drains()
                .rehearse(RehearseRequest.newBuilder()
                        .setSelector(InstanceSelector.newBuilder().setScoped(selector))
                        .build());
    }

    /** A held drain is in its whole scope, also where it has no instance. */
    private static Stream<String> namespacesOf(ListDrainsResponse.Drain drain) {
        return drain.getDetails().getHold()
                ? Stream.of(scoped(drain.getSelector()).getScope().getNamespace())
                : drain.getPartsList().stream().map(part -> part.getScope().getNamespace());
    }

    private static ScopedSelector scoped(InstanceSelector selector) {
        ScopedSelector.Builder all =
                ScopedSelector.newBuilder().setScope(DrainScope.newBuilder().setNamespace(ALL));
        return switch (selector.getByCase()) {
            case IP -> all.setIp(selector.getIp()).build();
            case ADDRESS -> all.setAddress(selector.getAddress()).build();
            case ZONE -> all.setZone(selector.getZone()).build();
            case APP -> all.setApp(selector.getApp()).build();
            case SCOPED, INSTANCE, BY_NOT_SET -> selector.getScoped();
        };
    }

    /** The server's form, which compares the spellings of an address. */
    private static Drain.Selector selected(ScopedSelector selector) {
        return switch (selector.getByCase()) {
            case ZONE -> new Drain.Selector(Drain.By.ZONE, selector.getZone());
            case APP -> new Drain.Selector(Drain.By.APP, selector.getApp());
            case IP, BY_NOT_SET -> new Drain.Selector(Drain.By.IP, selector.getIp());
            case ADDRESS ->
                Objects.requireNonNullElse(Drain.Selector.ofAddress(selector.getAddress()), Drain.Selector.INSTANCE);
        };
    }

    private void check(Stream<String> reached) {
        List<String> others = reached.filter(each -> !each.equals(own.getScope().getNamespace()))
                .distinct()
                .sorted()
                .toList();
        if (others.contains(ALL)) {
            throw rejection("the drain is held in all namespaces. Add -A to end it.");
        } else if (!others.isEmpty()) {
            throw ambiguous("the command would also reach " + String.join(", ", others));
        }
    }

    private CommandException ambiguous(String reason) {
        return rejection(reason + ". Add" + Shell.option("-n", own.getScope().getNamespace())
                + " for that namespace only, or -A for all namespaces.");
    }

    private CommandException rejection(String reasonAndAdvice) {
        return new CommandException("Nothing was changed: ROSTER_NAMESPACE is "
                + own.getScope().getNamespace() + ", but " + reasonAndAdvice);
    }
}
