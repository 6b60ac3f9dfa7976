// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Comparators;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the address of a Eureka instance in a service. That is its IP address and port, unless another process has the
 * same: Eureka's consumers call the host name, so the IP address is often a placeholder, and so is the secure port.
 * Thread: any.
 */
record AddressConflicts(Registry registry, EurekaRegistrations registrations) {

    private static final Set<Host> PLACEHOLDERS =
            Stream.of("127.0.0.1", "::1", "0.0.0.0", "localhost").map(Host::of).collect(Collectors.toUnmodifiableSet());

    /** The keys that an instance can have, from the least to the most distinct. It keeps the earlier ones as names. */
    private enum Form {
        IP_ADDRESS,
        HOST_NAME,
        HOST_NAME_AND_PLAIN_PORT
    }

    /** Registers an instance in one service, and returns its key there. */
    CompletableFuture<InstanceKey> store(
            Exchange exchange, ServiceName service, Instance sent, EurekaFields fields, List<Registration> former) {
        Instance usual = registry.instanceNames().listed(service, sent, exchange.from());
        return registry.named(service, usual.key()).thenCompose(claims -> {
            Form form =
                    Comparators.max(formByItself(exchange, usual, fields), knownForm(service, usual, fields, former));
            List<CompletableFuture<List<Registration>>> moves = new ArrayList<>();
            for (Registration other : claims) {
                Form needed =
                        isOtherInstance(other, fields) ? formBeside(exchange, usual, fields, other) : Form.IP_ADDRESS;
                form = Comparators.max(form, needed);
                moves.add(move(exchange, other, needed));
            }
            Instance listed = in(form, usual);
            return Futures.all(moves).thenCompose(moved -> registrations.store(exchange, service, listed, fields));
        });
    }

    /** An instance on another machine cannot be reached at a loopback address. */
    private static Form formByItself(Exchange exchange, Instance usual, EurekaFields fields) {
        return isPlaceholder(usual.key().ip()) && !isPlaceholder(exchange.host()) && !isPlaceholder(fields.hostName())
                ? Form.HOST_NAME
                : Form.IP_ADDRESS;
    }

    /** An instance returns to the key that it has, or that has its drain or override, also if the conflict is over. */
    private Form knownForm(ServiceName service, Instance usual, EurekaFields fields, List<Registration> former) {
        for (Form form : List.of(Form.HOST_NAME_AND_PLAIN_PORT, Form.HOST_NAME)) {
            InstanceKey key = in(form, usual).key();
            boolean hasIt = former.stream()
                    .anyMatch(each -> each.instance().key().equals(key)
                            && EurekaRegistrations.fields(each).securePort().equals(fields.securePort()));
            if (!key.equals(usual.key())
                    && (hasIt
                            || !registry.instanceNames()
                                    .controlled(service, key)
                                    .isEmpty())) {
                return form;
            }
        }
        return Form.IP_ADDRESS;
    }

    private static boolean isOtherInstance(Registration claim, EurekaFields fields) {
        EurekaFields other = claim.instance().eureka();
        return other != null
                && claim.isLeased()
                && !MigrationMarks.isCopy(claim.instance())
                && !fields.isSameInstance(other);
    }

    /** If the request comes from the address itself, another host name there is that of a former container. */
    private static Form formBeside(Exchange exchange, Instance usual, EurekaFields fields, Registration claim) {
        EurekaFields other = EurekaRegistrations.fields(claim);
        if (Host.same(fields.hostName(), other.hostName())) {
            return fields.port().number() == other.port().number() ? formOf(claim) : Form.HOST_NAME_AND_PLAIN_PORT;
        }
        return Host.same(exchange.host(), usual.key().ip()) && !isPlaceholder(exchange.host())
                ? Form.IP_ADDRESS
                : Form.HOST_NAME;
    }

    /** The successor of a process takes its key, and so replaces it. */
    private static Form formOf(Registration claim) {
        if (EurekaRegistrations.fields(claim).mainPort()
                != claim.instance().key().port()) {
            return Form.HOST_NAME_AND_PLAIN_PORT;
        }
        return AddressRules.isListedByHostName(claim.instance()) ? Form.HOST_NAME : Form.IP_ADDRESS;
    }

    private static boolean isPlaceholder(String host) {
        return PLACEHOLDERS.contains(Host.of(host));
    }

    /** No instance keeps a shared address, because its drain would apply to all that have registered it. */
    private CompletableFuture<List<Registration>> move(Exchange exchange, Registration other, Form form) {
        Instance moved = in(form, other.instance());
        return moved.key().equals(other.instance().key())
                ? CompletableFuture.completedFuture(List.of())
                : registrations
                        .store(exchange, other.service(), moved, EurekaRegistrations.fields(other))
                        .thenCompose(stored -> registrations.remove(exchange, List.of(other)));
    }

    /** An instance in a form, as far as it has a usable host name and a plain port. */
    private static Instance in(Form form, Instance present) {
        EurekaFields fields = present.eureka();
        if (fields == null || form == Form.IP_ADDRESS) {
            return present;
        }
        InstanceKey key = present.key();
        int port = form == Form.HOST_NAME_AND_PLAIN_PORT && fields.port().isEnabled()
                ? fields.port().number()
                : key.port();
        Instance atPort = present.like(
                new InstanceKey(key.ip(), port, key.cluster()),
                present.weight(),
                present.isEnabled(),
                present.isHealthy());
        Instance sent = AddressRules.registered(atPort);
        String host = fields.hostName();
        boolean isUsable = Text.isName(host)
                && host.length() <= Limits.IP_LENGTH
                && !Host.same(host, sent.key().ip());
        return isUsable ? AddressRules.listedAt(new InstanceKey(host, port, key.cluster()), sent) : atPort;
    }
}
