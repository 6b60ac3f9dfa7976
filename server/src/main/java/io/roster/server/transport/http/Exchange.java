// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.netty.Connections;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request and its answer; if there are several answers, the first one is sent. Thread: any. */
public final class Exchange {

    private static final Logger log = LoggerFactory.getLogger(Exchange.class);

    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String JSON = "application/json;charset=UTF-8";
    private static final String TEXT = "text/plain;charset=UTF-8";

    /** Operators see the name of the client library; longer ones are cut. */
    private static final int MAX_AGENT_LENGTH = 128;

    /** The longest time for which an answer is held back. */
    private static final long MAX_WAIT_MS = 30_000;

    /** An element of a result and the objects that are derived from it, by estimate. */
    public static final int RESULT_ELEMENT_BYTES = 256;

    private static final byte[] NOTHING = new byte[0];

    private final HttpConnection connection;
    private final RequestHandler handler;
    private final HttpRequest head;
    private final InetSocketAddress peer;
    private final ResponseWriter response;

    /** These are set by one thread after the other, before the route's call, and not afterwards. */
    private volatile RequestTarget target = RequestTarget.UNKNOWN;

    private volatile HttpApi api = PlainApi.INSTANCE;
    private volatile Parameters parameters = Parameters.NONE;
    private volatile byte[] body = NOTHING;
    private volatile @Nullable RequestBody received;
    private volatile Executor executor;
    private volatile @Nullable Caller caller;
    private volatile @Nullable OpenCalls openCalls;

    private boolean isDecoded;

    /** See {@link #about}. */
    private volatile @Nullable ServiceName service;

    Exchange(HttpConnection connection, RequestHandler handler, HttpRequest head) {
        this.connection = connection;
        this.handler = handler;
        this.head = head;
        this.peer = handler.proxies().clientOf(Connections.client(connection.channel()), head.headers()::getAll);
        this.response = new ResponseWriter(connection);
        this.executor = handler.workers();
    }

    void target(RequestTarget read) {
        target = read;
    }

    void api(HttpApi ofRoute) {
        api = ofRoute;
    }

    /** The request has arrived completely. Its body is not decoded yet. */
    void received(RequestBody whole) {
        received = whole;
        body = whole.end();
    }

    boolean isForm() {
        String type = header("Content-Type");
        return type != null && type.regionMatches(true, 0, FORM, 0, FORM.length());
    }

    /** Reads the parameters that can contain credentials, of the query and of a form that has arrived. */
    void decodeCredentials() {
        parameters = FormDecoder.select(api.credentials(), target.query(), isForm() ? body : null);
    }

    /**
     * Reads what the request contains, unless that was done. Its caller is authorized.
     *
     * @throws HttpError if it is malformed, or too long to be decoded
     */
    void decode(Router.Route route) {
        if (isDecoded) {
            return;
        }
        byte[] whole = body;
        RequestBody reserved = received;
        if (whole.length > PartialMessageBudget.PUBLIC_BYTES
                && caller().principal().equals(Principal.ANONYMOUS)) {
            throw RequestBody.tooLong(PartialMessageBudget.PUBLIC_BYTES);
        } else if (reserved != null) {
            reserved.decode(0);
        }
        boolean isForm = isForm();
        Multipart parts = Multipart.of(header("Content-Type"), whole);
        Parameters read = FormDecoder.decode(
                target.query(), isForm ? whole : null, parts.fields(), api.hasCharsetParameter(), api.repeated(path()));
        parameters = route.fromPath().isEmpty() ? read : read.with(route.fromPath());
        body = parts.equals(Multipart.NONE) && !isForm ? whole : parts.files().getOrDefault("file", NOTHING);
        isDecoded = true;
    }

    /**
     * Reserves memory for the elements that the body is decoded to, until the request is answered.
     *
     * @throws HttpError if there is not enough
     */
    public void reserve(long bytes) {
        RequestBody reserved = received;
        if (reserved != null) {
            reserved.decode(bytes);
        }
    }

    /**
     * Reserves memory for a result that waits for a thread to encode it. Otherwise any number of results could pile up.
     * It must be called before the response.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if other requests have used up the memory
     */
    public void reserveResult(long bytes) {
        RequestBody reserved = received;
        if (reserved != null) {
            reserved.reserveResult(bytes);
        }
    }

    /** The same for a list of small objects, such as the registrations of a service. Returns the list. */
    public <T> List<T> reserveList(List<T> result) {
        reserveResult((long) RESULT_ELEMENT_BYTES * result.size());
        return result;
    }

    /** The request is answered, or its answer is held back: it needs no more memory. */
    private void forget() {
        parameters = Parameters.NONE;
        body = NOTHING;
        release();
    }

    /** Comes before the answer: the next request of the client must not be refused for the memory of this one. */
    private void release() {
        RequestBody reserved = received;
        if (reserved != null) {
            reserved.release();
        }
    }

    /** The request is short: from now on, its answer continues on the loop of the connection. */
    void continueOnLoop() {
        executor = connection.channel().eventLoop();
    }

    public Parameters parameters() {
        return parameters;
    }

    /** The body. Of a form only its part {@code file}: its fields are among the {@link #parameters}. */
    public byte[] body() {
        return body;
    }

    /** The {@link #body} for a call that reads it once: it is not kept while the call waits. */
    public byte[] takeBody() {
        byte[] whole = body;
        body = NOTHING;
        return whole;
    }

    /** The API that the request's route belongs to. */
    public HttpApi api() {
        return api;
    }

    /** The decoded path; empty if the request line is not readable. */
    public String path() {
        return target.path();
    }

    public String method() {
        return head.method().name();
    }

    /** The request for logs: its method and path. */
    public String action() {
        return method() + ' ' + path();
    }

    /** The characters of all headers. They stay in memory until the request is answered. */
    public int headerLength() {
        int length = 0;
        for (Map.Entry<String, String> each : head.headers()) {
            length += each.getKey().length() + each.getValue().length();
        }
        return length;
    }

    /** The first header with a name, or null. */
    public @Nullable String header(String name) {
        return head.headers().get(name);
    }

    Channel channel() {
        return connection.channel();
    }

    void authenticated(Caller known, OpenCalls calls) {
        caller = known;
        openCalls = calls;
    }

    /** The request is authorized: its connection is not closed to make room for others, if the account has room for it. */
    void admitConnection() {
        connection.charge().tryAdmit(caller().authenticatedName());
    }

    /** Adds a request that stays open to the {@link OpenCalls}. */
    public OpenCalls.Entry endWhenRevoked(Consumer<RegistryException> end) {
        OpenCalls calls = openCalls;
        return calls == null ? OpenCalls.Entry.NONE : calls.add(caller(), end);
    }

    /** Names the service to which the result of a registration applies, for {@link RejectedClients}; null for none. */
    public void about(@Nullable ServiceName named) {
        service = named;
    }

    /** The caller of the request. */
    public Caller caller() {
        Caller known = caller;
        return known == null ? new Caller(Principal.ANONYMOUS, from()) : known;
    }

    /** The address of the client, {@code ip:port}. */
    public String from() {
        return host() + ':' + peer().getPort();
    }

    /** The address of the client without the port. */
    public String host() {
        return peer().getAddress().getHostAddress();
    }

    /** Whether a browser has sent the request for a web page. Old browsers cannot always be recognized. */
    public boolean isFromBrowser() {
        return header("Sec-Fetch-Site") != null || header("Origin") != null;
    }

    /** Whether the request only reads. */
    public boolean isRead() {
        return head.method().equals(HttpMethod.GET) || head.method().equals(HttpMethod.HEAD);
    }

    /** This server's address on the connection. */
    public InetSocketAddress local() {
        return (InetSocketAddress) connection.channel().localAddress();
    }

    /** The trusted address: the peer of the connection, or the client that a trusted proxy names. */
    public InetSocketAddress peer() {
        return peer;
    }

    /** The name of the client library, or empty. */
    public String agent() {
        String agent = head.headers().get(HttpHeaderNames.USER_AGENT);
        return agent == null ? "" : agent.substring(0, Math.min(agent.length(), MAX_AGENT_LENGTH));
    }

    /** Answers with data in the format of the API. */
    public void data(@Nullable Object data) {
        api.writeData(this, data);
    }

    /** Answers with an error in the format of the API. */
    public void fail(HttpError error) {
        if (error.retryAfterMs() > 0) {
            // The header has whole seconds; the time is rounded up.
            setHeader("Retry-After", Long.toString((error.retryAfterMs() + 999) / 1_000));
        }
        api.writeError(this, error);
    }

    public void json(int status, Object body) {
        respond(status, JSON, buffer -> Json.write(body, buffer));
    }

    /** Answers with JSON that is encoded already. */
    public void encodedJson(int status, byte[] json) {
        send(status, JSON, json);
    }

    public void text(int status, String body) {
        send(status, TEXT, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Answers with a text of another type. */
    public void text(int status, String type, String body) {
        send(status, type, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the connection is encrypted. */
    public boolean isSecure() {
        return Connections.session(connection.channel()) != null;
    }

    public void setHeader(String name, String value) {
        response.setHeader(name, value);
    }

    /**
     * An acknowledgement that continues on the port's threads if the command was applied, and else answers with its
     * refusal.
     */
    public <T extends @Nullable Object> Ack<T> whenApplied(Consumer<Outcome<T>> answer) {
        return whenDone(outcome -> {
            outcome.result();
            answer.accept(outcome);
        });
    }

    /** An acknowledgement that continues on the port's threads, whatever the outcome. */
    public <T extends @Nullable Object> Ack<T> whenDone(Consumer<Outcome<T>> answer) {
        return outcome -> continueLater(() -> answer.accept(outcome));
    }

    /** Continues on the thread that completes a future, so that a large value does not wait in a queue. */
    public <T> void answerDirectly(CompletableFuture<T> future, Consumer<T> answer) {
        var unused = future.whenComplete((value, failure) -> guard(() -> {
            Futures.rethrow(failure);
            answer.accept(value);
        }));
    }

    /** Continues on the port's threads when a future has a value. */
    public <T> void answerWhen(CompletableFuture<T> future, Consumer<T> answer) {
        var unused = future.whenComplete((value, failure) -> continueLater(() -> {
            Futures.rethrow(failure);
            answer.accept(value);
        }));
    }

    /** Continues on the port's threads when a future has ended, with the cause of its failure or with null. */
    public void answerWhenDone(CompletableFuture<?> future, Consumer<@Nullable Throwable> answer) {
        var unused = future.whenComplete((value, failure) ->
                continueLater(() -> answer.accept(failure == null ? null : Futures.cause(failure))));
    }

    /**
     * Continues on the port's threads when a time has passed: after at most {@value #MAX_WAIT_MS} ms, and before the
     * connection counts as idle. If the client leaves or the port is full, it continues earlier. No thread waits. The request
     * forgets its parameters, so that it needs little memory. If its credential is revoked, it fails at once, and then continues.
     *
     * @return answers the request earlier
     */
    public Held answerAfter(long ms, Consumer<Exchange> answer) {
        forget();
        long waitMs = Math.min(ms, Math.min(MAX_WAIT_MS, handler.idleMs() / 2));
        CompletableFuture<Consumer<Exchange>> first = new CompletableFuture<>();
        Runnable timeIsUp = () -> first.complete(answer);
        Future<?> timer = connection.channel().eventLoop().schedule(timeIsUp, waitMs, TimeUnit.MILLISECONDS);
        connection.holdBack(timeIsUp);
        OpenCalls.Entry revocable = endWhenRevoked(revoked -> first.complete(same -> {
            fail(api.error(revoked));
            answer.accept(this);
        }));
        var unused = first.thenAccept(chosen -> {
            timer.cancel(false);
            revocable.remove();
            continueLater(() -> chosen.accept(this));
        });
        // A poll that has ended just as its time was up gets no answer from the timer.
        return earlier -> {
            if (!first.complete(earlier)) {
                continueLater(() -> earlier.accept(this));
            }
        };
    }

    /** Whether the client no longer waits for the answer. */
    public boolean isAbandoned() {
        return connection.isClosed();
    }

    /** A request whose answer is held back. */
    @FunctionalInterface
    public interface Held {

        /** Answers now, on the port's threads. Has no effect if the request has its answer. Any thread. */
        void answerNow(Consumer<Exchange> answer);
    }

    /** Continues with the answer on the port's threads; has no effect when the port is closed. */
    public void continueLater(Runnable answer) {
        try {
            executor.execute(() -> guard(answer));
        } catch (RejectedExecutionException closed) {
            log.debug("{} gets no response: the port is closed", action());
        }
    }

    /** Runs a part of the answer; what it throws becomes the answer. */
    public void guard(Runnable part) {
        try {
            refusable(part);
        } catch (RuntimeException | Error failure) {
            // Without an answer, the client would wait.
            log.error("{} failed", action(), failure);
            try {
                fail(new HttpError(500, HttpError.Kind.OTHER, "the server failed; see its log", 0));
            } catch (RuntimeException | Error again) {
                log.error("{} gets no response", action(), again);
                Connections.closeNow(connection.channel());
            }
        }
    }

    private void refusable(Runnable part) {
        try {
            part.run();
        } catch (HttpError error) {
            noteRejection(error);
            fail(error);
        } catch (RegistryException refusal) {
            if (api.isRegistration(this)) {
                handler.rejected().onResult(caller(), service, refusal);
            }
            fail(api.error(refusal));
        }
    }

    private void noteRejection(HttpError error) {
        RejectedClients.Cause cause = switch (error.status()) {
            case 401, 403 -> RejectedClients.Cause.CREDENTIALS;
            case 400, 413, 429 -> RejectedClients.Cause.LIMIT;
            default -> null;
        };
        if (cause != null && api.isRegistration(this)) {
            handler.rejected().onRejected(caller(), service, cause, error.text());
        }
    }

    private void noteSuccess(int status) {
        if (status < 300 && !handler.rejected().isEmpty() && api.isRegistration(this)) {
            handler.rejected().onAccepted(caller(), service);
        }
    }

    /** Answers with events, from now on until the client leaves. */
    public EventStream events() {
        EventStream events = response.sendEvents(head.protocolVersion());
        forget();
        return events;
    }

    /** Answers with a file of this size. A later error ends the connection. */
    public Download download(long bytes) {
        Download download = response.sendFile(bytes);
        forget();
        return download;
    }

    /**
     * Responds with a body of any size, whose parts are encoded when the client is ready for them. A later error ends the
     * connection.
     */
    public void stream(String type, Iterator<byte[]> parts) {
        new StreamedResponse(this, connection, type, null).send(parts);
    }

    /** The same for JSON whose data is not at hand yet. */
    public void streamJson(ResponsePages pages) {
        new StreamedResponse(this, connection, JSON, pages).send(Collections.emptyIterator());
    }

    /** Sends the head of a {@link StreamedResponse}, or fails if there is no room for its body. */
    void beginChunks(String type, boolean hasRoom) {
        if (!hasRoom) {
            response.removeEncoding();
            throw handler.unreadResponses().refusal();
        }
        response.beginChunks(type, head.protocolVersion());
        forget();
    }

    /** Answers without a body. */
    public void empty(int status) {
        noteSuccess(status);
        forget();
        response.sendEmpty(status);
    }

    /** Answers with bytes of any type. */
    public void send(int status, String type, byte[] content) {
        respond(status, type, buffer -> buffer.writeWhole(content));
    }

    /** Answers with a body that is encoded within this call, without a copy on the heap. */
    public void encode(int status, String type, BodyEncoder encoder) {
        respond(status, type, encoder::writeTo);
    }

    /** Starts to count a response for the caller's account. */
    UnreadResponses.Connection newUnreadCounter() {
        return handler.unreadResponses()
                .connection(caller().authenticatedName(), from(), () -> Connections.closeNow(connection.channel()));
    }

    private void respond(int status, String type, ResponseWriter.Body content) {
        noteSuccess(status);
        release();
        HttpError refusal = response.send(status, type, content, handler.unreadResponses(), this::newUnreadCounter);
        if (refusal == null) {
            forget();
        } else {
            fail(refusal);
        }
    }
}
