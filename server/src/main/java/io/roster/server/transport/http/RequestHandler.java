// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.base.Suppliers;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpLineException;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.principal.Permission;
import io.roster.server.text.CommandLineText;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.TrustedProxies;
import io.roster.server.transport.UnreadResponses;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks each request and calls its route. Thread: any. */
final class RequestHandler {

    /** A request with a longer body is never short. */
    private static final int MAX_SHORT_BYTES = 8_192;

    private static final int MAX_REASON = 200;

    private final Supplier<Router> newRouter;
    private final AuthFilter filter;
    private final BrowserPolicy browsers;
    private final HttpLimits limits;
    private final PortLimits portLimits;
    private final TrustedProxies proxies;
    private final Executor workers;
    private volatile @Nullable Router router;

    private volatile BooleanSupplier isClosed = () -> false;
    private volatile Supplier<Router> whileClosed = Router::new;

    /**
     * @param newRouter creates the routes at the first request, so that the start of the server is faster
     * @param workers handle the requests that are not short
     */
    RequestHandler(
            Supplier<Router> newRouter,
            AuthFilter filter,
            BrowserPolicy browsers,
            HttpLimits limits,
            PortConfig port,
            Executor workers) {
        this.newRouter = newRouter;
        this.filter = filter;
        this.browsers = browsers;
        this.limits = limits;
        this.portLimits = port.limits();
        this.proxies = port.proxies();
        this.workers = workers;
    }

    RejectedClients rejected() {
        return filter.access().rejected();
    }

    Executor workers() {
        return workers;
    }

    TrustedProxies proxies() {
        return proxies;
    }

    long idleMs() {
        return limits.idleMs();
    }

    UnreadResponses unreadResponses() {
        return portLimits.unread();
    }

    /**
     * Checks the request line and the headers.
     *
     * @throws HttpError if the request cannot be handled
     */
    void check(Exchange exchange, HttpRequest head) {
        HttpVersion version = head.protocolVersion();
        if (!version.protocolName().equals(HttpVersion.HTTP_1_1.protocolName()) || version.majorVersion() != 1) {
            throw HttpError.of(505, version + " (expected: HTTP/1.1)");
        }
        int hosts = head.headers().getAll(HttpHeaderNames.HOST).size();
        // Only HTTP/1.1 requires Host, and the health checks of load balancers omit it even there.
        boolean needsHost = version.minorVersion() > 0
                && !(exchange.channel() instanceof Http2Request)
                && !exchange.path().startsWith("/health/");
        if (hosts > 1 || (hosts == 0 && needsHost)) {
            throw HttpError.of(400, "Host: " + hosts + " headers (expected: 1)");
        }
        String encoding = head.headers().get(HttpHeaderNames.TRANSFER_ENCODING);
        if (encoding != null && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encoding)) {
            throw HttpError.of(501, "Transfer-Encoding: " + encoding + " (expected: chunked)");
        }
        int encodings = head.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING).size();
        if (encodings > 1) {
            throw HttpError.of(400, "Transfer-Encoding: " + encodings + " headers (expected: 1)");
        }
        if (HttpUtil.getContentLength(head, 0L) > limits.bodyBytes()) {
            throw RequestBody.tooLong(limits.bodyBytes());
        }
    }

    /** The error for a request that is no HTTP, is too long, or has a head for which there is no memory. */
    HttpError unreadable(Throwable cause) {
        if (cause instanceof RegistryException full) {
            return PlainApi.INSTANCE.error(full);
        } else if (cause instanceof TooLongHttpLineException) {
            return HttpError.of(
                    414, "the request line is too long (expected: at most " + limits.lineBytes() + " bytes)");
        } else if (cause instanceof TooLongHttpHeaderException) {
            return HttpError.of(
                    431, "the headers are too large (expected: at most " + limits.headerBytes() + " bytes)");
        }
        String reason = String.valueOf(cause.getMessage());
        return HttpError.of(
                400, "the request is malformed: " + reason.substring(0, Math.min(MAX_REASON, reason.length())));
    }

    /**
     * Receives the body of a request.
     *
     * @throws HttpError if the client has announced one that is too long for its caller
     */
    RequestBody newBody(Exchange exchange, HttpRequest head) {
        return new RequestBody(
                exchange, this, HttpUtil.getContentLength(head, -1L), limits.bodyBytes(), portLimits.partialMessages());
    }

    /**
     * Finds out who sends a request whose body has not arrived: from its line, its headers and its certificate.
     *
     * @param memory is charged to that caller from now on
     */
    Sender sender(Exchange exchange, PartialMessageBudget.Reservation memory) {
        if (!filter.isOn()) {
            return Sender.KNOWN;
        }
        Router.Route route = router().find(exchange.method(), exchange.path());
        exchange.api(route.api());
        exchange.decodeCredentials();
        String account = filter.account(exchange, route);
        if (account != null) {
            memory.chargeAccount(account);
            return Sender.KNOWN;
        }
        memory.chargeAddress(exchange.host());
        boolean mayFollow = exchange.isForm() && !route.api().credentials().isEmpty();
        return route.permission() != Permission.NONE
                        && (mayFollow || route.api().userPassword(exchange) != null)
                ? Sender.UNKNOWN
                : Sender.WITHOUT_CREDENTIALS;
    }

    /** The error for a body that is too long for its sender. */
    HttpError refusal(Exchange exchange) {
        // Pages of allowed origins can read it.
        browsers.allowOrigin(exchange);
        HttpError unavailable = router().whyUnavailable();
        if (unavailable != null) {
            return unavailable;
        }
        return filter.refusal(
                exchange, router().find(exchange.method(), exchange.path()).permission());
    }

    /** See {@link HttpEndpoint#closeWhile}. */
    void closeWhile(BooleanSupplier condition, Supplier<Router> newRoutes) {
        whileClosed = Suppliers.memoize(newRoutes::get);
        isClosed = condition;
    }

    /** Two first requests at once may both create a router; the two are equal. */
    private Router router() {
        if (isClosed.getAsBoolean()) {
            return whileClosed.get();
        }
        Router present = router;
        if (present == null) {
            present = newRouter.get();
            router = present;
        }
        return present;
    }

    /** Answers a complete request: on its loop if it is short, else on another thread. Called on the loop. */
    void handle(Exchange exchange) {
        Router known = isClosed.getAsBoolean() ? null : router;
        Router.Route route = known == null ? null : known.find(exchange.method(), exchange.path());
        if (route != null && route.isShort() && exchange.body().length <= MAX_SHORT_BYTES) {
            exchange.continueOnLoop();
            exchange.guard(() -> call(exchange, route));
        } else {
            exchange.continueLater(
                    () -> call(exchange, route == null ? router().find(exchange.method(), exchange.path()) : route));
        }
    }

    private void call(Exchange exchange, Router.Route route) {
        browsers.allowOrigin(exchange);
        browsers.check(exchange);
        if (browsers.allowPreflight(exchange)) {
            exchange.text(200, "");
            return;
        }
        if (exchange.header(CommandLineText.HEADER) != null) {
            // This shows a command that the server is new enough, and saves it a request.
            exchange.setHeader(CommandLineText.HEADER, "true");
        }
        exchange.api(route.api());
        if (filter.isOn()) {
            exchange.decodeCredentials();
        }
        filter.call(exchange, route);
    }
}
