// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Text;
import java.util.List;

/**
 * What a listener has registered in its namespace. Immutable.
 *
 * @param instances sorted by application and address
 * @param isByProcess whether its process has registered them. Otherwise only their address suggests that they are its
 * @param address the {@code ip:port} that names the listener; empty if it is unknown
 * @param neighbors the instances of other processes at its address
 */
public record Registrations(List<Instance> instances, boolean isByProcess, String address, List<Instance> neighbors) {

    static final Registrations NONE = new Registrations(List.of(), false, "", List.of());

    static Registrations of(ListenerIdentity listener, InstanceOwners.Matches matches) {
        List<ObservedInstance> owned = matches.owned().get(listener);
        return new Registrations(
                decode(owned),
                owned.stream().anyMatch(each -> listener.isProcess(each.getClientProcess())),
                ListenerInstances.instanceAddress(listener, owned).orElse(""),
                decode(matches.neighbors().get(listener)));
    }

    private static List<Instance> decode(List<ObservedInstance> registered) {
        return registered.stream()
                .map(each -> new Instance(
                        StoredMapper.name(each.getService()),
                        Text.address(each.getIp(), each.getPort()),
                        each.getApplication(),
                        each.getHealthy(),
                        each.getDrained()))
                .distinct()
                .toList();
    }
}
