// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.Attributes;
import io.grpc.stub.StreamObserver;
import io.roster.server.admin.api.StaleMarker;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.grpc.RequestHandlers.Handler;
import io.roster.server.protocol.nacos.grpc.RequestHandlers.Request;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Credentials;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.GrpcConnection;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes unary requests and calls their handlers. It checks for errors in the same order as Nacos, because clients
 * react to the first one. Thread: any.
 */
final class RequestDispatcher {

    private static final Logger log = LoggerFactory.getLogger(RequestDispatcher.class);

    /** Requests that only the servers of a cluster send to each other. */
    private static final Set<String> CLUSTER_ONLY =
            Set.of("DistroDataRequest", "MemberReportRequest", "ConfigChangeClusterSyncRequest");

    /** Requests that clients repeat on each new connection. */
    private static final Set<String> REPEATED =
            Set.of("InstanceRequest", "BatchInstanceRequest", "SubscribeServiceRequest");

    private static final Set<String> REGISTRATIONS =
            Set.of("InstanceRequest", "BatchInstanceRequest", "PersistentInstanceRequest");

    /** Requests with which a listener gets a change. They may have the outdated token of their connection. */
    private static final Set<String> OF_LISTENERS = Set.of("ConfigBatchListenRequest", "ConfigQueryRequest");

    /** Requests that accept the anonymous grants. A health check never has a token, and needs no grant. */
    private static final Set<String> OF_CLIENTS = Set.of(
            "InstanceRequest",
            "BatchInstanceRequest",
            "PersistentInstanceRequest",
            "ServiceQueryRequest",
            "SubscribeServiceRequest",
            "ServiceListRequest",
            "NamingFuzzyWatchRequest",
            "ConfigQueryRequest",
            "ConfigPublishRequest",
            "ConfigRemoveRequest",
            "ConfigBatchListenRequest",
            "ConfigFuzzyWatchRequest");

    private final Registry registry;
    private final AccessControl access;
    private final PrincipalUsages usages;
    private final ServerChecks serverChecks;
    private final RequestHandlers handlers;
    private final int maxMessageBytes;
    private final AtomicBoolean hasExplainedUnregistered = new AtomicBoolean();

    RequestDispatcher(
            Registry registry,
            AccessControl access,
            PrincipalUsages usages,
            ServerChecks serverChecks,
            RequestHandlers handlers,
            int maxMessageBytes) {
        this.registry = registry;
        this.access = access;
        this.usages = usages;
        this.serverChecks = serverChecks;
        this.handlers = handlers;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Answers a request. */
    void dispatch(StaleMarker<?, ?> call, InboundPayload payload, StreamObserver<Object> response) {
        RegistryException refusal = payload.refusal();
        if (refusal != null) {
            refuse(response, GrpcErrorCode.OVER_THRESHOLD, refusal.text());
            return;
        }
        NacosConnection connection = NacosConnection.of(call.getAttributes());
        String type = payload.type();
        if (CLUSTER_ONLY.contains(type)) {
            refuse(response, GrpcErrorCode.BAD_GATEWAY, " invoke " + type + " from sdk is forbidden");
            return;
        }
        if (type.equals("ServerCheckRequest")) {
            serverChecks.answer(connection, payload.clientIp(), response);
            return;
        }
        Handler handler = handlers.find(type);
        if (handler == null) {
            refuse(response, GrpcErrorCode.NO_HANDLER, "RequestHandler Not Found");
            return;
        }
        NacosSession session = connection.session();
        NacosResponseWriter writer = new NacosResponseWriter(response, handler.responseType());
        writer.markWith(call);
        if (!type.equals("HealthCheckRequest")) {
            // A client that checks its connection is not about to close it.
            writer.passThrough(connection.move());
        }
        if (session == null) {
            explainUnregistered(connection);
            writer.send(NacosResponseWriter.error(GrpcErrorCode.UNREGISTERED, "Connection is unregistered."));
        } else {
            if (REGISTRATIONS.contains(type)) {
                writer.reportTo(access.rejected(), connection.anonymous());
            }
            session.onLoop(() -> writer.guard(() -> handle(session, handler, payload, writer, call.getAttributes())));
        }
    }

    private void explainUnregistered(NacosConnection connection) {
        if (!hasExplainedUnregistered.getAndSet(true)) {
            log.info(
                    "a Nacos client at {} got \"Connection is unregistered\". This is normal during a reconnect. If it"
                            + " persists, the likely cause is an HTTP/2 proxy such as nginx grpc_pass: Nacos clients need"
                            + " a TCP proxy. This is logged only once",
                    connection.peer().address());
        }
    }

    /** Authorizes the caller before the body is parsed, so that a request without credentials costs little. */
    private void handle(
            NacosSession session,
            Handler handler,
            InboundPayload payload,
            NacosResponseWriter response,
            Attributes call) {
        Caller caller = caller(session, call, payload);
        session.touch();
        response.onAuthenticated(caller);
        String account = caller.authenticatedName();
        if (!account.isEmpty()) {
            NacosConnection.of(call).admit(account);
        }
        usages.identify(session.client(), account);
        int maxBytes = handler.isPublic() ? PartialMessageBudget.PUBLIC_BYTES : maxMessageBytes;
        if (!handler.isPublic()) {
            access.authorizeAny(caller, Role.READ, payload.type());
            GrpcConnection.onAuthorized(call, account);
            usages.countRequest(account);
        }
        if (payload.isTooLong() || payload.body().length > maxBytes) {
            response.refuseTooLong("max-message-bytes: limit of " + maxBytes + " reached (send smaller batches)");
            return;
        }
        NacosRequestBody body;
        try {
            int maxElements = registry.limits().instancesPerClient();
            body = handler.isAboutConfigs()
                    ? NacosRequestBody.readConfig(payload.body(), maxElements)
                    : NacosRequestBody.read(payload.body(), maxElements);
        } catch (IOException unreadable) {
            response.send(NacosResponseWriter.error(GrpcErrorCode.BAD_GATEWAY, JsonReader.problem(unreadable)));
            return;
        }
        handler.action().run(new Request(session, caller, payload.type(), body, payload.clientIp(), response));
    }

    private static void refuse(StreamObserver<Object> response, int errorCode, String message) {
        new NacosResponseWriter(response, "").send(NacosResponseWriter.error(errorCode, message));
    }

    /**
     * The caller of a request.
     *
     * @throws RegistryException UNAUTHENTICATED if the token is not valid
     */
    private Caller caller(NacosSession session, Attributes call, InboundPayload request) {
        NacosConnection connection = NacosConnection.of(call);
        if (!access.isOn()) {
            return connection.anonymous();
        }
        String token = request.accessToken();
        Caller earlier =
                OF_LISTENERS.contains(request.type()) ? session.logins().acceptedBefore(token) : null;
        if (earlier != null && access.authenticator().standing(earlier).isOutdated()) {
            return earlier;
        }
        String from = connection.peer().address();
        Caller caller;
        try {
            caller = token.isEmpty() || token.equals(Credentials.PLACEHOLDER)
                    ? withoutToken(session, call, request)
                    : access.caller(access.authenticator().authenticateToken(token, from, request.type()), from);
        } catch (RegistryException invalidToken) {
            if (REPEATED.contains(request.type())) {
                session.onRefused(token);
            }
            throw invalidToken;
        }
        if (session.logins().onAuthenticated(token, caller)) {
            session.configs().onNewLogin();
        }
        return caller;
    }

    private Caller withoutToken(NacosSession session, Attributes call, InboundPayload request) {
        Caller ofCall = CallerAttributes.of(access, call);
        if (!ofCall.principal().isAnonymous() || !OF_CLIENTS.contains(request.type())) {
            return ofCall;
        }
        Principal granted = access.anonymous().admit(request.accessToken(), ofCall.from());
        if (granted == null && !request.accessToken().isEmpty() && REPEATED.contains(request.type())) {
            session.onRefused(request.accessToken());
        }
        return access.caller(granted, ofCall.from());
    }
}
