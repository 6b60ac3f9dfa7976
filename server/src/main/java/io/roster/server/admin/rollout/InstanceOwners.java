// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.text.Host;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the listeners that an instance belongs to: those of the process that has registered it, else those at its
 * address, else those at the address of its client. Nacos clients listen and register on separate connections, and name
 * no process. A listener whose process has registered instances owns only those. Immutable.
 */
final class InstanceOwners {

    private final ListMultimap<String, ListenerIdentity> byProcess;
    private final ListMultimap<Host, ListenerIdentity> byAddress;

    /**
     * The instances of each listener, in the given order.
     *
     * @param neighbors those that match its address, but that it does not own
     */
    record Matches(
            ListMultimap<ListenerIdentity, ObservedInstance> owned,
            ListMultimap<ListenerIdentity, ObservedInstance> neighbors) {}

    InstanceOwners(Set<ListenerIdentity> listeners) {
        byProcess = Multimaps.index(
                Iterables.filter(listeners, each -> !each.process().isEmpty()), ListenerIdentity::process);
        byAddress = Multimaps.index(listeners, each -> Host.of(each.address()));
    }

    Set<String> processes() {
        return byProcess.keySet();
    }

    Set<String> addresses() {
        return byAddress.values().stream().map(ListenerIdentity::address).collect(Collectors.toSet());
    }

    /** @param others further instances, present or past, which only show whether a process registers any */
    Matches match(List<ObservedInstance> instances, List<ObservedInstance> others) {
        Set<ListenerIdentity> registering = Stream.concat(instances.stream(), others.stream())
                .flatMap(instance -> byProcess.get(instance.getClientProcess()).stream()
                        .filter(listener -> mayOwn(listener, instance)))
                .collect(Collectors.toSet());
        Matches matches = new Matches(ArrayListMultimap.create(), ArrayListMultimap.create());
        for (ObservedInstance instance : instances) {
            String namespace = instance.getService().getNamespace();
            for (ListenerIdentity listener : candidates(instance)) {
                if (listener.namespace().equals(namespace) && mayOwn(listener, instance)) {
                    boolean isNeighbor =
                            registering.contains(listener) && !listener.isProcess(instance.getClientProcess());
                    (isNeighbor ? matches.neighbors() : matches.owned()).put(listener, instance);
                }
            }
        }
        return matches;
    }

    private List<ListenerIdentity> candidates(ObservedInstance instance) {
        if (byProcess.containsKey(instance.getClientProcess())) {
            return byProcess.get(instance.getClientProcess());
        }
        Host host = Host.of(instance.getIp());
        return byAddress.get(byAddress.containsKey(host) ? host : Host.of(instance.getClientAddress()));
    }

    private static boolean mayOwn(ListenerIdentity listener, ObservedInstance instance) {
        // An SDK client and a Nacos listener are rarely one process. Only the same name suggests it.
        if (listener.process().isEmpty()
                && !instance.getClientProcess().isEmpty()
                && !listener.app().equals(instance.getClientApp())) {
            return false;
        }
        return agree(listener.user(), instance.getClientUser())
                && agree(listener.app(), instance.getClientApp())
                && agree(listener.process(), instance.getClientProcess());
    }

    /** An unknown value agrees with any other. */
    private static boolean agree(String one, String other) {
        return one.isEmpty() || other.isEmpty() || one.equals(other);
    }
}
