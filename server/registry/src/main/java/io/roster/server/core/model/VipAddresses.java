// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.List;

/**
 * Keeps a Eureka instance with a VIP address of its own, such as a canary, apart from the rest of its application. It is
 * registered under the application's name too, but listed there only while no instance has that name as its VIP address.
 * Stateless.
 */
public final class VipAddresses {

    private VipAddresses() {}

    /** Whether an instance is in a service only because of the name of its application. */
    public static boolean hasOther(ServiceName service, Instance instance) {
        EurekaFields fields = instance.eureka();
        return fields != null && fields.services().applicationOnly().equals(service.name());
    }

    /** Whether an instance hides those with another VIP address. One of another site must not hide the local ones. */
    public static boolean hidesOthers(ServiceName service, Instance instance) {
        return !hasOther(service, instance) && !MigrationMarks.isReserve(instance);
    }

    /** The instances of a service that this rule does not hide. */
    public static List<InstanceFacts> listed(ServiceFacts facts) {
        ServiceName service = facts.service();
        List<InstanceFacts> all = facts.instances();
        return all.stream().anyMatch(each -> hidesOthers(service, each.instance()))
                ? all.stream()
                        .filter(each -> !hasOther(service, each.instance()))
                        .toList()
                : all;
    }
}
