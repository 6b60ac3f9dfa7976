// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.Instance;
import io.roster.client.ServiceName;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.registration.Registration.ServerState;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.RegistrationsComplete;
import io.roster.proto.v1.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a client registers. For each instance it keeps what the program wants and what the server has confirmed; {@link
 * #reconcile} sends what makes them equal: after a reconnect, after a refusal, after a call that ended without an answer. The
 * program still wants what has timed out, but not what it has cancelled: if the server registers it later, it is deregistered, or replaced by
 * the instance that was confirmed before.
 *
 * <pre>
 *   register, deregister --> desired --.
 *                                      +-- reconcile --> Register, Deregister --> server
 *   replies, new sessions --> server --'
 * </pre>
 *
 * <p>Any thread may {@link #register} and {@link #deregister}; all else is loop only.
 */
public final class Registrations {
    private static final Logger log = LoggerFactory.getLogger(Registrations.class);

    /** How many instances a client may register in all. */
    public static final int MAX_INSTANCES = 10_000;

    /** Instances in one message of a restore: far below any server's message limit. */
    private static final int RESTORE_BATCH = 100;

    /** A host with a port, or a URL. An IPv6 address has at least two colons, so it needs brackets to have a port. */
    private static final Pattern WITH_PORT_OR_SCHEME = Pattern.compile("([^:]*|\\[.*]):\\d+|\\w+://.*");

    private static final long RETRY_FIRST_MS = 1_000;

    /** The longest delay before a refused restore is tried again. */
    public static final long RETRY_MAX_MS = 30_000;

    private final EventLoop loop;
    private final Calls calls;
    private final Lifetime lifetime;
    private final Backoff backoff;
    private final Map<Registration.Id, Registration> all = new LinkedHashMap<>();
    private Consumer<Collection<Instance>> onAdded = instances -> {};
    private int desiredCount;
    private long lastCall;
    private @Nullable Session session;
    private EventLoop.@Nullable Timer retry;
    private int attempt;

    /** What must be answered before a resumed session is complete; null if there is nothing to complete. */
    private @Nullable Set<Registration> unrepeated;

    /** Null until the client closes. Completes when no registration is left. */
    private @Nullable CompletableFuture<Void> closed;

    /** How long the server keeps what a client has registered. */
    public enum Lifetime {
        /** As long as the client's stream, and the grace period after it breaks. */
        CONNECTION,
        /** As long as the client sends heartbeats, on whichever stream. */
        HEARTBEATS
    }

    public Registrations(EventLoop loop, Calls calls, Lifetime lifetime, RandomGenerator random) {
        this.loop = loop;
        this.calls = calls;
        this.lifetime = lifetime;
        this.backoff = new Backoff(RETRY_FIRST_MS, RETRY_MAX_MS, random);
    }

    /** Registers instances of one service: all or, if one is refused, none. */
    public Call<Void> register(ServiceName service, List<Instance> instances) {
        for (int i = 0; i < instances.size(); i++) {
            Instance instance = instances.get(i);
            if (WITH_PORT_OR_SCHEME.matcher(instance.ip()).matches()) {
                return calls.submit(new InvalidCall(
                        "registerInstances " + service,
                        "register.instances[" + i + "].ip",
                        "ip: " + instance.ip()
                                + " (expected: an IP address or a host name, without a port or a scheme)"));
            }
            AddressChecker.problem(instance)
                    .ifPresent(problem -> log.warn(
                            "registering {} in {}, although consumers cannot connect to it: {}",
                            instance.ip(),
                            service,
                            problem));
        }
        if (instances.stream().anyMatch(instance -> !instance.ephemeral())) {
            return calls.submit(
                    new PersistentCall("registerInstances " + service, ProtoMapper.register(service, instances)));
        }
        return calls.submit(new RegisterCall(this, service, List.copyOf(instances)));
    }

    /** Deregisters an instance; succeeds if the server does not have it. */
    public Call<Void> deregister(ServiceName service, Instance instance) {
        InstanceKey key = InstanceKey.of(instance);
        if (!instance.ephemeral()) {
            return calls.submit(new PersistentCall(
                    "deregisterInstance " + service + ' ' + key.ip() + ':' + key.port(),
                    ProtoMapper.deregisterPersistent(service, key)));
        }
        return calls.submit(new DeregisterCall(this, new Registration.Id(service, key)));
    }

    /** Makes a new session hold what the program wants. */
    public void restore(Session ready) {
        // Subscribers may still have an instance that the server has lost, and a closing client must wait for them.
        boolean mayHold = lifetime == Lifetime.HEARTBEATS || ready.welcome().getResumed() || isClosed();
        session = ready;
        cancelRetry();
        all.values().forEach(registration -> registration.onNewSession(mayHold));
        unrepeated = ready.welcome().getResumed() ? new HashSet<>(all.values()) : null;
        reconcile(all.values());
    }

    public void onLost() {
        session = null;
        cancelRetry();
    }

    /** The server does not hold these instances any more, because their heartbeats came too late. */
    void onForgotten(List<Registration.Id> forgotten) {
        List<Registration> found =
                forgotten.stream().map(all::get).filter(Objects::nonNull).toList();
        log.info(
                "the server has removed {} of this client's instances because heartbeats were late; registering again",
                forgotten.size());
        found.forEach(registration -> registration.server = ServerState.ABSENT);
        reconcile(found);
    }

    /** How many instances the program wants to be registered. */
    int desiredCount() {
        return desiredCount;
    }

    /** The services in which a server may hold instances that end with this client's stream. */
    public Set<ServiceName> servicesOfStream() {
        return all.values().stream()
                .filter(each -> lifetime == Lifetime.CONNECTION && each.mayBeHeld())
                .map(each -> each.id().service())
                .collect(Collectors.toSet());
    }

    /**
     * Rejects further ephemeral registrations, and deregisters the instances that would end with the stream, also after
     * a reconnect. Completes when a server has confirmed that.
     */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        closed = done;
        if (servicesOfStream().isEmpty()) {
            done.complete(null);
            return done;
        }
        long call = nextCall();
        for (Registration registration : all.values()) {
            setDesired(registration, null, call);
            registration.isDeferred = false;
        }
        reconcile(all.values());
        return done;
    }

    boolean isClosed() {
        return closed != null;
    }

    /** What the program wants to be registered. */
    List<Instance> desired() {
        return all.values().stream()
                .map(registration -> registration.desired)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Sets a callback for instances that were registered; it replaces the one before. */
    void onAdded(Consumer<Collection<Instance>> callback) {
        onAdded = callback;
    }

    /** Sends what makes the server hold exactly what the program wants: first deregistrations, then registrations. */
    void reconcile(Collection<Registration> registrations) {
        Session ready = session;
        Map<ServiceName, List<Registration>> missing = new LinkedHashMap<>();
        Map<ServiceName, List<Registration>> ending = new LinkedHashMap<>();
        for (Registration registration : List.copyOf(registrations)) {
            if (unrepeated != null && registration.server != ServerState.UNKNOWN) {
                unrepeated.remove(registration);
            }
            if (registration.isIdle()) {
                all.remove(registration.id());
            } else if (ready != null && registration.isLeftOver()) {
                Registration.Id id = registration.id();
                if (isClosed() && lifetime == Lifetime.CONNECTION) {
                    ending.computeIfAbsent(id.service(), service -> new ArrayList<>())
                            .add(registration);
                } else {
                    removeLeftOver(ready, ProtoMapper.deregister(id.service(), id.key()), List.of(registration));
                }
            } else if (ready != null && registration.isMissing()) {
                missing.computeIfAbsent(registration.id().service(), service -> new ArrayList<>())
                        .add(registration);
            }
        }
        ending.forEach((service, each) ->
                removeLeftOver(Objects.requireNonNull(ready), ProtoMapper.deregisterAll(service), each));
        missing.forEach((service, each) -> {
            for (int from = 0; from < each.size(); from += RESTORE_BATCH) {
                restoreBatch(
                        Objects.requireNonNull(ready),
                        service,
                        each.subList(from, Math.min(from + RESTORE_BATCH, each.size())));
            }
        });
        if (ready != null && unrepeated != null && unrepeated.isEmpty()) {
            // The server may have more, from its saved state or from another server.
            unrepeated = null;
            ready.send(
                    ClientMessage.newBuilder().setRegistrationsComplete(RegistrationsComplete.getDefaultInstance()),
                    reply -> {});
        }
        if (closed != null && all.isEmpty()) {
            closed.complete(null);
        }
    }

    private void removeLeftOver(Session ready, ClientMessage.Builder request, List<Registration> leftOver) {
        send(ready, request, ServerState.ABSENT, leftOver, reply -> {
            if (!isSuccess(ServerState.ABSENT, reply)) {
                defer(leftOver, reply);
            }
        });
    }

    private void restoreBatch(Session ready, ServiceName service, List<Registration> batch) {
        List<Instance> instances =
                batch.stream().map(each -> Objects.requireNonNull(each.desired)).toList();
        send(ready, ProtoMapper.repeat(service, instances), ServerState.REGISTERED, batch, reply -> {
            if (reply.getCode() == Reply.Code.CODE_OK) {
                for (int i = 0; i < batch.size(); i++) {
                    if (batch.get(i).desired != null) {
                        batch.get(i).confirmed = instances.get(i);
                    }
                }
                return;
            }
            boolean isEnd = isFinal(reply) && batch.stream().anyMatch(Registration::isUnconfirmed);
            if (batch.size() > 1 && (isEnd || reply.getCode() == Reply.Code.CODE_INVALID_ARGUMENT)) {
                // The server refuses the whole batch for one instance: send each alone.
                batch.stream()
                        .filter(Registration::isMissing)
                        .forEach(each -> restoreBatch(ready, service, List.of(each)));
                return;
            }
            Registration first = batch.get(0);
            if (isEnd && instances.get(0).equals(first.desired)) {
                log.warn(
                        "the server rejected the instance {} of {}, and the client will not try again: {}",
                        first.id().key(),
                        service,
                        ProtoMapper.text(reply));
                setDesired(first, first.confirmed, first.decidedBy);
                return;
            }
            log.warn(
                    "cannot re-register {} of this client's instances in {}; trying again later: {}",
                    batch.size(),
                    service,
                    ProtoMapper.text(reply));
            defer(batch, reply);
        });
    }

    /**
     * Sends a request, records its reply and reconciles afterwards.
     *
     * @param onSuccess what the server holds after a successful reply; a refused request has changed nothing
     */
    void send(
            Session ready,
            ClientMessage.Builder request,
            ServerState onSuccess,
            List<Registration> registrations,
            Consumer<Reply> onReply) {
        registrations.forEach(registration -> registration.unanswered++);
        ready.send(request, reply -> {
            for (Registration registration : registrations) {
                registration.unanswered--;
                if (isSuccess(onSuccess, reply)) {
                    registration.server = onSuccess;
                }
            }
            warnIfUnconfirmed(request, reply);
            onReply.accept(reply);
            reconcile(registrations);
        });
    }

    static void warnIfUnconfirmed(ClientMessage.Builder request, Reply reply) {
        if (reply.getUnconfirmed()) {
            log.warn(
                    "deregistered from {}, but not all subscribers have confirmed it, so consumers may still call the instance",
                    request.getDeregister().getService().getName());
        }
    }

    /** Whether the server now holds what the request wanted. */
    static boolean isSuccess(ServerState wanted, Reply reply) {
        return reply.getCode() == Reply.Code.CODE_OK
                || (wanted == ServerState.ABSENT && reply.getCode() == Reply.Code.CODE_NOT_FOUND);
    }

    /** Whether the server would refuse the same request again. */
    private static boolean isFinal(Reply reply) {
        return switch (reply.getCode()) {
            case CODE_UNAVAILABLE, CODE_INTERNAL, CODE_UNAUTHENTICATED -> false;
            default -> reply.getRetryAfterMs() == 0;
        };
    }

    /** Tries again later what the server has refused. */
    private void defer(List<Registration> refused, Reply reply) {
        refused.forEach(registration -> registration.isDeferred = true);
        if (retry == null) {
            retry = loop.schedule(backoff.delayMs(attempt++, reply.getRetryAfterMs()), () -> {
                retry = null;
                all.values().forEach(registration -> registration.isDeferred = false);
                reconcile(all.values());
            });
        }
    }

    private void cancelRetry() {
        attempt = 0;
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }

    /**
     * Sets what the program wants. No effect if a later call has decided it already.
     *
     * @param call the number of the call
     */
    void setDesired(Registration registration, @Nullable Instance instance, long call) {
        if (call < registration.decidedBy) {
            return;
        }
        registration.decidedBy = call;
        desiredCount += (instance == null ? 0 : 1) - (registration.desired == null ? 0 : 1);
        registration.desired = instance;
        registration.confirmed = instance;
    }

    /** The same for an instance that no server has accepted yet. */
    void setUnconfirmed(Registration registration, Instance instance, long call) {
        Instance confirmed = registration.confirmed;
        setDesired(registration, instance, call);
        registration.confirmed = confirmed;
        if (registration.server == ServerState.REGISTERED) {
            registration.onUndesired();
        }
    }

    /** Numbers the calls of the program in their order. */
    long nextCall() {
        return ++lastCall;
    }

    /** The server has registered instances. */
    void added(List<Instance> instances) {
        onAdded.accept(instances);
    }

    /** The id under which this client has registered an address, which may be in another spelling; else the given one. */
    Registration.Id asRegistered(Registration.Id id) {
        return all.containsKey(id)
                ? id
                : all.keySet().stream()
                        .filter(each -> each.service().equals(id.service())
                                && each.key().isSame(id.key()))
                        .findFirst()
                        .orElse(id);
    }

    /** The registration with this id, which is made if there is none. */
    Registration find(Registration.Id id) {
        return all.computeIfAbsent(id, Registration::new);
    }
}
