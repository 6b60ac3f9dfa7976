// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the {@link AddressRules} to the registrations of one shard. Their clients do not notice it. Confined to its loop. */
record AddressCorrection(AddressRules rules, Claims claims, RemoteClaims remoteClaims) {

    /** Requests with the addresses that the rules give them. */
    List<RegistrationRequest> corrected(ServiceSettings settings, List<RegistrationRequest> requests) {
        return !rules.applyTo(settings)
                ? requests
                : requests.stream()
                        .map(each -> new RegistrationRequest(
                                each.client(),
                                corrected(settings, each.client(), each.instance()),
                                each.lease(),
                                each.isRepeated(),
                                each.stamp()))
                        .toList();
    }

    Instance corrected(ServiceSettings settings, Client client, Instance instance) {
        return rules.corrected(settings, instance, client.info().address());
    }

    /** The corrected registration that its client knows by another key, or null. */
    @Nullable
    Registration find(ServiceState service, ClaimKey key) {
        List<Registration> found = new ArrayList<>(1);
        if (rules.applyTo(service.settings())) {
            service.forEachClaim(claim -> {
                if (claim.client().id().equals(key.clientId())
                        && AddressRules.registered(claim.instance()).key().equals(key.key())) {
                    found.add(claim);
                }
            });
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** The rules of a service have changed: registers its instances again with the addresses that they get now. */
    void applyAgain(ServiceState service) {
        List<Registration> own = new ArrayList<>();
        service.forEachClaim(claim -> {
            if (claim.isOwn()) {
                own.add(claim);
            }
        });
        for (Registration claim : own) {
            Instance wanted = corrected(service.settings(), claim.client(), AddressRules.registered(claim.instance()));
            if (!wanted.key().equals(claim.instance().key())
                    && claims.register(service, new RegistrationRequest(claim.client(), wanted, claim.lease()))) {
                remoteClaims.deregister(claim);
            }
        }
    }
}
