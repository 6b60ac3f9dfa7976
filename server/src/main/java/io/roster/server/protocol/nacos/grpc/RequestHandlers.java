// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.Removal;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.Client;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.NacosSelectors;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.InstanceBody;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of all types of unary requests. Called on the session's loop; a response may be sent on another thread.
 */
public final class RequestHandlers {

    private static final String REGISTER = "registerInstance";
    private static final String DEREGISTER = "deregisterInstance";
    private static final String BATCH_REGISTER = "batchRegisterInstance";

    /**
     * Spring Cloud requests all names in one page. Clients accept 10 MiB, which is enough for this many usual names.
     */
    private static final int MAX_PAGE = 100_000;

    /** Names checked in one slice: well under a millisecond. */
    private static final int NAMES_SLICE = 5_000;

    private static final EncodedMessage REGISTERED = success("InstanceResponse", REGISTER);
    private static final EncodedMessage DEREGISTERED = success("InstanceResponse", DEREGISTER);
    private static final EncodedMessage BATCH_REGISTERED = success("BatchInstanceResponse", BATCH_REGISTER);

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final AccessControl access;
    private final RegisteredSpellings spellings;
    private final Deregistrations deregistrations;
    private final QueryCounts queries;
    private final NacosDecoder decoder;
    private final InstanceKinds kinds;
    private final Map<String, Handler> handlers = new HashMap<>();

    /**
     * One request with its session, its caller and its response.
     *
     * @param clientIp what the client believes to be its address; it may be anything
     */
    record Request(
            NacosSession session,
            Caller caller,
            String type,
            NacosRequestBody body,
            String clientIp,
            NacosResponseWriter response) {}

    /** Handles a request. */
    @FunctionalInterface
    interface Action {
        void run(Request request);
    }

    /** Handles a request for one service. The service is decoded and the caller is authorized for it. */
    @FunctionalInterface
    private interface ServiceAction {
        void run(Request request, ServiceName service);
    }

    /**
     * The handler of one type of request.
     *
     * @param responseType the type of the response
     * @param isPublic whether callers without credentials may send the request
     * @param isAboutConfigs whether the body has the fields of {@link ConfigBody}
     */
    record Handler(String responseType, boolean isPublic, boolean isAboutConfigs, Action action) {}

    public RequestHandlers(
            Registry registry,
            AuthorizedRegistry commands,
            AccessControl access,
            RegisteredSpellings spellings,
            Deregistrations deregistrations,
            QueryCounts queries,
            NacosDecoder decoder,
            InstanceKinds kinds,
            ConfigHandlers configs) {
        this.registry = registry;
        this.commands = commands;
        this.access = access;
        this.spellings = spellings;
        this.deregistrations = deregistrations;
        this.queries = queries;
        this.decoder = decoder;
        this.kinds = kinds;
        handlers.put(
                "HealthCheckRequest",
                new Handler(
                        "HealthCheckResponse",
                        true,
                        false,
                        request -> request.response().ok(json -> {})));
        add("InstanceRequest", "InstanceResponse", inService(Role.WRITE, this::instance));
        add("BatchInstanceRequest", "BatchInstanceResponse", inService(Role.WRITE, this::batch));
        add("PersistentInstanceRequest", "InstanceResponse", inService(Role.WRITE, this::persistentInstance));
        add("ServiceQueryRequest", "QueryServiceResponse", inService(Role.READ, this::query));
        add("SubscribeServiceRequest", "SubscribeServiceResponse", inService(Role.READ, this::subscribe));
        add("ServiceListRequest", "ServiceListResponse", this::list);
        add("NamingFuzzyWatchRequest", "NamingFuzzyWatchResponse", RequestHandlers::watch);
        handlers.putAll(configs.all());
    }

    private void add(String requestType, String responseType, Action action) {
        handlers.put(requestType, new Handler(responseType, false, false, action));
    }

    private static void watch(Request request) {
        request.session().onRead();
        request.response().means(ClientMove.Response.CONFIRMATION);
        request.session().watches().onRequest(request.body(), request.caller(), request.response());
    }

    /** The handler of a type of request, or null. */
    @Nullable
    Handler find(String type) {
        return handlers.get(type);
    }

    /** Decodes the service of a request and authorizes the caller for it before the action runs. */
    private Action inService(Role role, ServiceAction action) {
        return request -> {
            NacosRequestBody body = request.body();
            ServiceName service = decoder.service(body.namespace, body.group, body.service);
            request.response().about(service);
            access.authorize(request.caller(), role, service, request.type());
            if (role == Role.READ) {
                request.session().onRead();
            }
            action.run(request, service);
        };
    }

    private static EncodedMessage success(String responseType, String type) {
        return Payloads.of(responseType, json -> {
            json.writeNumberField("resultCode", 200);
            json.writeNumberField("errorCode", 0);
            json.writeStringField("type", type);
            json.writeBooleanField("success", true);
        });
    }

    private void instance(Request request, ServiceName service) {
        switch (request.body().type) {
            case REGISTER -> {
                InstanceBody instance = request.body().instance == null ? new InstanceBody() : request.body().instance;
                replace(
                        request,
                        service,
                        List.of(decoder.instance(instance)),
                        request.response().answering(REGISTERED));
            }
            case DEREGISTER -> deregister(request, service);
            default -> request.response().send(unsupported(request.body().type));
        }
    }

    /** A connection without a registration in the service means that of an earlier one, which another member may have had. */
    private void deregister(Request request, ServiceName service) {
        Client client = request.session().client();
        InstanceKey key = named(request.body().instance);
        var command = new ReplaceInstances(service, client, List.of(), null, key);
        Ack<@Nullable Void> answer = request.response().answering(DEREGISTERED);
        if (key == null
                || Registration.of(client).stream()
                        .anyMatch(each -> each.service().equals(service))) {
            commands.executeIfAuthorized(request.caller(), command, confirming(request, service, answer));
            return;
        }
        InstanceKey listed =
                registry.instanceNames().listed(service, key, client.info().address());
        ClaimKey earlier = new ClaimKey(Tombstone.ABANDONED, listed);
        CompletableFuture<Deregistrations.Result> done = deregistrations.complete(
                request.caller(),
                remove(request, command),
                () -> Removal.ofReplica(
                        spellings.hasReplica(service, earlier, InstanceMatch.KEY),
                        () -> remove(request, new DeregisterInstances(service, List.of(earlier)))));
        Futures.acknowledge(done.thenApply(Deregistrations.Result::outcome), answer);
    }

    private CompletableFuture<Removal> remove(Request request, RegistryCommand<@Nullable Void> command) {
        return Removal.of(command.service(), ack -> commands.executeIfAuthorized(request.caller(), command, ack));
    }

    /** Nacos ignores the instance in a deregistration, so a missing or invalid one is no error. */
    private @Nullable InstanceKey named(@Nullable InstanceBody body) {
        try {
            return body == null ? null : registry.limits().key(body.ip, body.port, body.cluster);
        } catch (RegistryException invalid) {
            return null;
        }
    }

    /** An instance that belongs to its own address and not to the connection. */
    private void persistentInstance(Request request, ServiceName service) {
        InstanceBody body = request.body().instance == null ? new InstanceBody() : request.body().instance;
        switch (request.body().type) {
            case REGISTER -> {
                kinds.check(service, true);
                List<Instance> instances = decoder.instances(List.of(body)).stream()
                        .map(Instance::asPersistent)
                        .toList();
                commands.executeIfAuthorized(
                        request.caller(),
                        new RegisterPersistentInstances(service, instances, InstanceMatch.ADDRESS),
                        request.response().answeringDurable(REGISTERED));
            }
            case DEREGISTER -> {
                InstanceKey key = decoder.key(body.ip, body.port, body.cluster);
                List<InstanceKey> keys = spellings.persistent(service, List.of(key), InstanceMatch.ADDRESS);
                Ack<@Nullable Void> answer =
                        confirming(request, service, request.response().answeringDurable(DEREGISTERED));
                // As for ephemeral instances, it is no error if there is none.
                commands.executeIfAuthorized(
                        request.caller(),
                        new DeregisterPersistentInstances(service, keys, InstanceMatch.ADDRESS),
                        outcome -> answer.done(
                                outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)
                                        ? Outcome.applied(0, null)
                                        : outcome));
            }
            default -> request.response().send(unsupported(request.body().type));
        }
    }

    private void batch(Request request, ServiceName service) {
        if (request.body().type.equals(BATCH_REGISTER)) {
            // Clients deregister some instances of a batch by registering the others.
            Client client = request.session().client();
            int before = client.registrationCount();
            Ack<@Nullable Void> answer = request.response().answering(BATCH_REGISTERED);
            replace(
                    request,
                    service,
                    decoder.instances(request.body().instances),
                    outcome -> (client.registrationCount() < before ? confirming(request, service, answer) : answer)
                            .done(outcome));
        } else {
            request.response().send(unsupported(request.body().type));
        }
    }

    private Ack<@Nullable Void> confirming(Request request, ServiceName service, Ack<@Nullable Void> answer) {
        return deregistrations.confirming(request.caller(), service, answer);
    }

    /** A client has one registration in each service: a new one replaces all that it had registered there. */
    private void replace(Request request, ServiceName service, List<Instance> instances, Ack<@Nullable Void> answer) {
        if (Iterables.any(instances, Instance::isPersistent)) {
            throw RegistryException.precondition(
                    "ephemeral: false (expected: true; persistent instances need a PersistentInstanceRequest)");
        }
        if (!instances.isEmpty()) {
            kinds.check(service, false);
            request.session().onRegister(instances.get(0).key());
        }
        request.response().means(ClientMove.Response.CONFIRMATION);
        commands.executeIfAuthorized(
                request.caller(),
                new ReplaceInstances(service, request.session().client(), instances),
                answer);
    }

    private static EncodedMessage unsupported(String type) {
        return NacosResponseWriter.failure(
                "ErrorResponse",
                GrpcErrorCode.INVALID_PARAM,
                GrpcErrorCode.INVALID_PARAM,
                "Unsupported request type " + type.substring(0, Math.min(type.length(), 64)));
    }

    /**
     * Clients also poll the lists that they have subscribed to, and replace theirs with the response. So there is none
     * while lists may lack instances after a restart; clients keep what they have and ask again.
     */
    private void query(Request request, ServiceName service) {
        ListStates lists = registry.lists().states();
        lists.rejectIfStale();
        if (lists.isIncomplete()) {
            request.response()
                    .refuse(
                            GrpcErrorCode.SERVER_ERROR,
                            "the server has just started and its lists may be incomplete; subscribe, or try again in "
                                    + lists.retryAfterMs() + " ms");
            return;
        }
        queries.overNacosGrpc().increment();
        String clusters = request.body().clusters;
        View view = decoder.view(clusters, request.body().healthyOnly);
        EncodedServiceInfo list = request.session()
                .encode(registry.lists().query(service, view, request.session().client()), view);
        list.checkLength();
        request.response().send(list.answer(request.response().type(), clusters));
    }

    private void subscribe(Request request, ServiceName service) {
        String clusters = request.body().clusters;
        View view = decoder.view(clusters, false);
        if (request.body().subscribe) {
            request.response().means(ClientMove.Response.CONFIRMATION);
            request.session()
                    .subscribe(
                            service,
                            view,
                            clusters,
                            request.caller(),
                            list -> request.response()
                                    .send(list.answer(request.response().type(), clusters)));
        } else {
            request.session().unsubscribe(service, clusters);
            EncodedServiceInfo list = request.session()
                    .encode(
                            registry.lists()
                                    .query(service, view, request.session().client()),
                            view);
            if (list.isTooLong()) {
                // The client does not need it, and must be able to unsubscribe.
                request.response().ok(json -> {});
            } else {
                request.response().send(list.answer(request.response().type(), clusters));
            }
        }
    }

    private void list(Request request) {
        request.session().onRead();
        NacosRequestBody body = request.body();
        String namespace = decoder.namespace(body.namespace);
        String group = decoder.group(body.group);
        if (!body.selector.isEmpty()) {
            NacosSelectors.checkOfList(decoder.metadata(body.selector));
        }
        long from = Math.max(0, body.pageNo - 1L) * Math.max(0, body.pageSize);
        ServicePage page = new ServicePage(from, Math.min(body.pageSize, MAX_PAGE));
        Predicate<ServiceName> readable = access.readable(request.caller());
        request.session()
                .loop()
                .forEachInSlices(
                        registry.inheritance().names(namespace, group, null),
                        NAMES_SLICE,
                        name -> {
                            if (readable.test(name)) {
                                page.add(name);
                            }
                        },
                        () -> request.response()
                                .guard(() -> request.response()
                                        .send(page.encode(request.response().type()))));
    }

    /** One page of the service names of a group, and the total number of names. */
    private static final class ServicePage {

        private final long from;
        private final int most;
        private final List<String> names = new ArrayList<>();
        private int count;

        ServicePage(long from, int most) {
            this.from = from;
            this.most = most;
        }

        void add(ServiceName name) {
            if (count >= from && names.size() < most) {
                names.add(name.name());
            }
            count++;
        }

        EncodedMessage encode(String type) {
            String start = "{\"resultCode\":200,\"errorCode\":0,\"count\":" + count + ",\"serviceNames\":[";
            Iterable<String> rest = Iterables.concat(
                    Iterables.transform(Iterables.limit(names, 1), ServicePage::quoted),
                    Iterables.transform(Iterables.skip(names, 1), name -> ',' + quoted(name)),
                    List.of("],\"success\":true}"));
            return Payloads.of(
                    type,
                    start.getBytes(UTF_8),
                    EncodedMessage.ofPieces(Iterables.transform(rest, text -> text.getBytes(UTF_8))));
        }

        private static String quoted(String name) {
            return '"' + NacosJson.escape(name) + '"';
        }
    }
}
