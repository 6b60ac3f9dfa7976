// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.HttpRedirects;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.model.InstanceBody;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.authentication.Standing;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Heartbeats over HTTP. Thread: any. */
final class HeartbeatCalls {

    /** The parameter that contains a full heartbeat. */
    private static final String BEAT = "beat";

    private static final int RECORDED = 10_200;
    private static final int NOT_REGISTERED = 20_404;

    /**
     * The Java client 1.x picks a random member for each heartbeat. If this many in a row arrive here, it has no other
     * one.
     */
    private static final int REDIRECTED_HEARTBEATS = 10;

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final AccessControl access;
    private final ClientManager clients;
    private final RegisteredSpellings spellings;
    private final FormReader reader;
    private final Switches switches;
    private final InstanceCalls instances;
    private final HttpRedirects redirects;

    HeartbeatCalls(
            Registry registry,
            AuthorizedRegistry commands,
            AccessControl access,
            ClientManager clients,
            RegisteredSpellings spellings,
            FormReader reader,
            Switches switches,
            InstanceCalls instances) {
        this.registry = registry;
        this.commands = commands;
        this.access = access;
        this.clients = clients;
        this.spellings = spellings;
        this.reader = reader;
        this.switches = switches;
        this.instances = instances;
        this.redirects = new HttpRedirects(clients::situation, registry::nowMs, REDIRECTED_HEARTBEATS);
    }

    /** The answer to a heartbeat. */
    private record Answer(long clientBeatInterval, int code, boolean lightBeatEnabled) {}

    /**
     * Versions 1 and 2. A full heartbeat contains the whole instance and registers it if it is unknown or in another
     * cluster. After a light heartbeat for an unknown instance, or one that names none, the client must register it.
     */
    void heartbeat(Exchange exchange, ServiceName service) {
        Parameters parameters = exchange.parameters();
        String json = parameters.find(BEAT);
        if (json != null && !json.equals(NacosDecoder.NULL)) {
            InstanceBody beat = read(json);
            if (!beat.ephemeral) {
                throw HttpError.illegal("ephemeral", "persistent instances send no heartbeats.");
            }
            Instance instance = reader.instance(parameters, beat);
            FullHeartbeat full = new FullHeartbeat(instance, !beat.cluster.isEmpty(), beat.hasWeight);
            record(exchange, service, instance.key(), full, answerOrRedirect(exchange, service, instance.key()));
        } else if (parameters.values().containsKey(BEAT) && !parameters.has("ip")) {
            answer(exchange, null);
        } else {
            InstanceKey key = reader.key(parameters);
            record(exchange, service, key, null, answerOrRedirect(exchange, service, key));
        }
    }

    private Consumer<@Nullable Long> answerOrRedirect(Exchange exchange, ServiceName service, InstanceKey key) {
        return intervalMs -> {
            // Clients in other languages may pass an error on to their application.
            if (intervalMs != null && exchange.agent().startsWith("Nacos-Java-Client")) {
                redirects.onRequest(List.of(service, key.ip(), key.port()), periodMs(intervalMs));
            }
            answer(exchange, intervalMs);
        };
    }

    private void answer(Exchange exchange, @Nullable Long intervalMs) {
        if (intervalMs == null) {
            // Despite its status, this response is no successful registration.
            exchange.about(null);
        }
        exchange.json(
                200,
                new Answer(
                        periodMs(intervalMs),
                        intervalMs == null ? NOT_REGISTERED : RECORDED,
                        switches.hasLightHeartbeats()));
    }

    /** The switch applies to each instance without an interval of its own. */
    private long periodMs(@Nullable Long intervalMs) {
        return intervalMs == null || intervalMs == reader.limits().heartbeats().intervalMs()
                ? switches.heartbeatIntervalMs()
                : intervalMs;
    }

    private static InstanceBody read(String json) {
        try {
            return InstanceBody.readHeartbeat(json);
        } catch (IOException unreadable) {
            throw HttpError.illegal(BEAT, "it should be a JSON object.");
        }
    }

    /** Version 3: a registration with {@code heartBeat=true}. */
    void heartbeatOfForm(Exchange exchange, ServiceName service) {
        record(exchange, service, reader.key(exchange.parameters()), null, intervalMs -> {
            if (intervalMs == null) {
                exchange.about(null);
                exchange.json(200, ErrorCode.INSTANCE_NOT_FOUND.reply(null));
            } else {
                exchange.data("ok");
            }
        });
    }

    /**
     * Whether a heartbeat names an instance that has a lease. The user is not compared, because the server records
     * only the last user who has registered any service at an address.
     */
    boolean isOfLeasedInstance(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        ServiceName service = reader.service(parameters);
        String json = parameters.find(BEAT);
        InstanceKey given = json == null || json.equals(NacosDecoder.NULL)
                ? reader.key(parameters)
                : reader.instance(parameters, read(json)).key();
        return registration(service, claim(exchange, service, given)) != null;
    }

    private ClaimKey claim(Exchange exchange, ServiceName service, InstanceKey given) {
        UnaryOperator<InstanceKey> listing = key -> registry.instanceNames().listed(service, key, exchange.from());
        return spellings
                .leased(service, given, InstanceMatch.ADDRESS, exchange.from(), listing)
                .get(0);
    }

    private @Nullable Registration registration(ServiceName service, ClaimKey claim) {
        return spellings.find(service, claim, InstanceMatch.ADDRESS);
    }

    /**
     * Records a heartbeat of the instance that an address has registered, whatever its cluster. With an outdated login, a
     * heartbeat registers and changes nothing.
     *
     * @param sent null for a light heartbeat
     * @param answer receives how often heartbeats must come, or null if the instance is not registered
     */
    private void record(
            Exchange exchange,
            ServiceName service,
            InstanceKey given,
            @Nullable FullHeartbeat sent,
            Consumer<@Nullable Long> answer) {
        ClaimKey claim = claim(exchange, service, given);
        if (access.authenticator().standing(exchange.caller()) != Standing.CURRENT) {
            Registration kept = registration(service, claim);
            if (kept == null) {
                answer.accept(null);
            } else {
                renew(
                        exchange,
                        service,
                        new ClaimKey(claim.clientId(), kept.instance().key()),
                        null,
                        answer);
            }
            return;
        }
        Registration own =
                AddressClients.mayRenew(clients, claim, exchange.caller().authenticatedName())
                        ? registration(service, claim)
                        : null;
        Instance present = own == null ? null : own.instance();
        FullHeartbeat full = sent == null || present == null ? sent : sent.inSpellingOf(present);
        if (full != null && (present == null || full.moves(present))) {
            register(exchange, service, full, answer);
        } else if (present == null) {
            registry.lists().states().onUnknownLease(service, claim.key());
            answer.accept(null);
        } else if (!present.isHealthy()) {
            // The application has registered the instance as unhealthy; in Nacos a heartbeat makes it healthy.
            register(exchange, service, present.withHealthy(true), answer);
        } else {
            renew(exchange, service, new ClaimKey(claim.clientId(), present.key()), full, answer);
        }
    }

    /** @param full is registered if the instance has just been removed */
    private void renew(
            Exchange exchange,
            ServiceName service,
            ClaimKey claim,
            @Nullable FullHeartbeat full,
            Consumer<@Nullable Long> answer) {
        commands.executeIfAuthorized(
                exchange.caller(),
                new RecordHeartbeat(service, claim, () -> instances.client(exchange, service, claim.key())),
                exchange.whenDone(outcome -> {
                    if (!outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)) {
                        answer.accept(outcome.result().intervalMs());
                    } else if (full == null) {
                        answer.accept(null);
                    } else {
                        register(exchange, service, full, answer);
                    }
                }));
    }

    /** A copy from another registry has marks that the application's own registration must not get. */
    private void register(Exchange exchange, ServiceName service, FullHeartbeat full, Consumer<@Nullable Long> answer) {
        InstanceKey key =
                registry.instanceNames().listed(service, full.instance().key(), exchange.from());
        exchange.answerWhen(registry.claimsAt(service, key.ip(), key.port()), claims -> {
            Instance instance = claims.stream()
                    .map(ClaimView::registration)
                    .filter(each -> key.isAt(each.instance().key()) && !MigrationMarks.isCopy(each.instance()))
                    .max(Comparator.comparing(each -> key.isSame(each.instance().key())))
                    .map(each -> full.completedBy(each.sent()))
                    .orElse(full.instance());
            register(exchange, service, instance, answer);
        });
    }

    private void register(Exchange exchange, ServiceName service, Instance instance, Consumer<@Nullable Long> answer) {
        long intervalMs = reader.limits().heartbeatsOf(instance).intervalMs();
        instances.register(exchange, service, instance, () -> answer.accept(intervalMs));
    }
}
