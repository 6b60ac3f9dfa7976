// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.Instance;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Registers instances of one service. The program wants them from the successful reply or from the timeout on, unless it has
 * cancelled the call. Loop only.
 */
final class RegisterCall extends RegistrationCall {
    private final Registrations all;
    private final ServiceName service;
    private final List<Instance> instances;
    /** What the program wanted before the successful reply, for each instance; null where it wanted none. Empty before. */
    private final List<@Nullable Instance> replaced = new ArrayList<>();

    private boolean hasTimedOut;

    RegisterCall(Registrations all, ServiceName service, List<Instance> instances) {
        super(all, "registerInstances " + service);
        this.all = all;
        this.service = service;
        this.instances = instances;
    }

    @Override
    protected void begin() {
        if (all.isClosed()) {
            fail(Calls.closed(this));
            return;
        }
        int count = all.desiredCount();
        if (count + instances.size() > Registrations.MAX_INSTANCES) {
            fail(new RosterException(
                    RosterException.Code.RESOURCE_EXHAUSTED,
                    operation() + ": a client can register at most " + Registrations.MAX_INSTANCES
                            + " instances, and this call would make it " + (count + instances.size())));
            return;
        }
        beginWith(instances.stream()
                .map(instance -> all.find(new Registration.Id(service, InstanceKey.of(instance))))
                .toList());
    }

    @Override
    protected void sendOn(Session ready) {
        all.send(
                ready,
                ProtoMapper.register(service, instances),
                Registration.ServerState.REGISTERED,
                registrations(),
                reply -> {
                    if (hasTimedOut && !isSuccess(reply)) {
                        // Each instance is sent again, and its own answer decides.
                        registrations().forEach(Registration::onUndesired);
                    }
                    onReply(reply);
                });
    }

    @Override
    protected String onTimeout() {
        hasTimedOut = true;
        for (int i = 0; i < instances.size(); i++) {
            all.setUnconfirmed(registrations().get(i), instances.get(i), number());
        }
        all.added(instances);
        return ". The client keeps trying, and registers as soon as a server responds. To cancel that, call"
                + " deregisterInstance";
    }

    @Override
    protected @Nullable Void accepted(Reply reply) {
        if (answer().isDone() && !hasTimedOut) {
            registrations().forEach(Registration::onUndesired);
            return null;
        }
        for (int i = 0; i < instances.size(); i++) {
            replaced.add(registrations().get(i).desired);
            all.setDesired(registrations().get(i), instances.get(i), number());
        }
        all.added(instances);
        return null;
    }

    @Override
    protected void undo() {
        for (int i = 0; i < replaced.size(); i++) {
            Registration registration = registrations().get(i);
            if (registration.decidedBy == number()) {
                all.setDesired(registration, replaced.get(i), number());
                registration.onUndesired();
                all.reconcile(List.of(registration));
            }
        }
    }
}
