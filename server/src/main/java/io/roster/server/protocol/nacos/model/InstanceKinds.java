// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;

/**
 * Which kinds of instances a service may have. Nacos has the rule that all instances of one service are ephemeral or all
 * are persistent. The native protocol does not have this rule. Immutable; thread: any.
 *
 * @param isSingle whether the rule applies
 * @param hasPersistent whether the server accepts persistent instances
 */
public record InstanceKinds(Registry registry, boolean isSingle, boolean hasPersistent) {

    /**
     * Checks that a service has no instance of the other kind. Two clients that register the first instances of both kinds at
     * the same moment may both succeed.
     *
     * @throws RegistryException FAILED_PRECONDITION with the text of Nacos
     */
    public void check(ServiceName service, boolean isPersistent) {
        if (isSingle && registry.hasOwnKind(service, !isPersistent) && !registry.hasOwnKind(service, isPersistent)) {
            String present = isPersistent ? "ephemeral" : "persistent";
            String wanted = isPersistent ? "persistent" : "ephemeral";
            throw RegistryException.precondition("errCode: 400, errMsg: Current service " + GroupedName.of(service)
                    + " is " + present + " service, can't register " + wanted + " instance. ");
        }
    }
}
