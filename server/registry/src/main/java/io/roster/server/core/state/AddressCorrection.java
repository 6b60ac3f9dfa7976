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
import java.util.Comparator;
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
        return service.aliased(key.key()).stream()
                .filter(claim -> claim.client().id().equals(key.clientId()))
                .findFirst()
                .orElse(null);
    }

    /** The rules of a service have changed: lists its instances at the addresses that they get now. */
    void applyAgain(ServiceState service) {
        List<Registration> own = new ArrayList<>();
        service.forEachClaim(claim -> {
            if (claim.isOwn() && !AddressRules.isListedByHostName(claim.instance())) {
                own.add(claim);
            }
        });
        // A claim whose removal is suspended has no client that could end it at another address.
        own.removeIf(Registration::isHeld);
        own.sort(Comparator.comparingLong(Registration::stamp));
        for (Registration claim : own) {
            Instance wanted = corrected(service.settings(), claim.client(), claim.sent());
            if (!wanted.key().equals(claim.instance().key()) && claims.relist(claim, wanted)) {
                remoteClaims.removeRelisted(claim);
            }
        }
    }
}
