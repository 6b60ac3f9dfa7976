// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.fasterxml.jackson.core.JsonGenerator;
import io.grpc.stub.StreamObserver;
import io.roster.server.admin.api.StaleMarker;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.grpc.EncodedMessage;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the response to one request. If a request is refused for its content, the response has the type that belongs
 * to the request, and the client accepts it as final. After an ErrorResponse the client tries again and then replaces
 * its connection, so the server sends one only for malformed requests, overload and errors of the connection. Thread: any, once.
 */
final class NacosResponseWriter {

    private static final Logger log = LoggerFactory.getLogger(NacosResponseWriter.class);

    private static final int SUCCESS = 200;
    private static final int FAIL = 500;

    private final StreamObserver<Object> call;
    private final String type;

    /** Null unless the request is a registration. These are set before its command is executed. */
    private @Nullable RejectedClients rejected;

    private @Nullable Caller caller;
    private @Nullable ServiceName service;

    /** Null if no move can withhold the response. These two are set before the request takes effect. */
    private @Nullable ClientMove move;

    private ClientMove.Response meaning = ClientMove.Response.ORDINARY;

    /** Null unless the request has a handler. Set before the handler runs. */
    private @Nullable StaleMarker<?, ?> marker;

    /**
     * @param type the type of the response
     */
    NacosResponseWriter(StreamObserver<Object> call, String type) {
        this.call = call;
        this.type = type;
    }

    String type() {
        return type;
    }

    /** The request is a registration, so its result is reported. */
    void reportTo(RejectedClients clients, Caller unverified) {
        rejected = clients;
        caller = unverified;
    }

    /** The response is sent only if the move of its client admits it. */
    void passThrough(@Nullable ClientMove ofClient) {
        move = ofClient;
    }

    /** The response confirms something that the client must repeat on its next connection. */
    void means(ClientMove.Response confirmation) {
        meaning = confirmation;
    }

    void markWith(StaleMarker<?, ?> ofCall) {
        marker = ofCall;
    }

    /** Nacos's responses have no field for this, so only the trailer says it. */
    void markIfStale(boolean mayBeStale) {
        Objects.requireNonNull(marker).markIf(mayBeStale);
    }

    void onAuthenticated(Caller known) {
        caller = known;
    }

    void about(ServiceName named) {
        service = named;
    }

    private void report(@Nullable RegistryException refusal) {
        if (rejected != null && caller != null) {
            rejected.onResult(caller, service, refusal);
        }
    }

    /** Refuses a request because of its size. */
    void refuseTooLong(String message) {
        report(RegistryException.exhausted(message));
        refuse(GrpcErrorCode.OVER_THRESHOLD, message);
    }

    void send(EncodedMessage message) {
        if (move == null || move.admits(meaning, call)) {
            call.onNext(message);
            call.onCompleted();
        }
    }

    /** Reports success, with further fields. */
    void ok(NacosJson.Fields more) {
        send(Payloads.of(type, json -> {
            codes(json, SUCCESS, 0);
            more.write(json);
            json.writeBooleanField("success", true);
        }));
    }

    /** Refuses a request because of its content. */
    void refuse(int errorCode, String message) {
        send(failure(type, FAIL, errorCode, message));
    }

    private void refuse(RegistryException refusal) {
        String message = refusal.text();
        if (refusal.code() == RegistryException.Code.UNAVAILABLE) {
            send(error(GrpcErrorCode.of(refusal), message));
        } else if (refusal.code() == RegistryException.Code.INVALID_ARGUMENT) {
            refuse(GrpcErrorCode.of(refusal), "Param check invalid:" + message);
        } else {
            refuse(GrpcErrorCode.of(refusal), message);
        }
    }

    /** An acknowledgement that answers with a message if the command was applied, else with its refusal. */
    <T extends @Nullable Object> Ack<T> answering(EncodedMessage success) {
        return outcome -> {
            RegistryException refusal = outcome.refusal();
            report(refusal);
            if (refusal == null) {
                send(success);
            } else if (refusal.retryAfterMs() > 0) {
                // The server is overloaded for a moment. Go clients would not repeat a registration that was refused.
                send(error(GrpcErrorCode.of(refusal), refusal.text()));
            } else {
                refuse(refusal);
            }
        };
    }

    /**
     * As {@link #answering}, for a command that is written to the disk. If it cannot be written, the connection is still good,
     * so the client must not replace it.
     */
    <T extends @Nullable Object> Ack<T> answeringDurable(EncodedMessage success) {
        return outcome -> {
            RegistryException refusal = outcome.refusal();
            report(refusal);
            if (refusal == null) {
                send(success);
            } else if (refusal.code() == RegistryException.Code.UNAVAILABLE) {
                refuse(GrpcErrorCode.SERVER_ERROR, refusal.text());
            } else {
                refuse(refusal);
            }
        };
    }

    /** Runs a step that leads to the response. If it throws an exception, the response describes the error. */
    void guard(Runnable step) {
        try {
            step.run();
        } catch (RegistryException refusal) {
            report(refusal);
            refuse(refusal);
        } catch (RuntimeException | Error failure) {
            // A future would keep an error to itself, and the caller would get no answer.
            log.error("a request with the response type {} failed", type, failure);
            send(error(GrpcErrorCode.SERVER_ERROR, "the server failed; see its log"));
        }
    }

    /** A response for an error of the request format or the connection. */
    static EncodedMessage error(int errorCode, String message) {
        return failure("ErrorResponse", FAIL, errorCode, message);
    }

    static EncodedMessage failure(String type, int resultCode, int errorCode, String message) {
        return Payloads.of(type, json -> {
            codes(json, resultCode, errorCode);
            json.writeStringField("message", message);
            // Nacos always sends the numbers and booleans of a type, and the Rust client requires them.
            if (type.equals("ConfigQueryResponse")) {
                json.writeNumberField("lastModified", 0);
                json.writeBooleanField("beta", false);
            } else if (type.equals("ServiceListResponse")) {
                json.writeNumberField("count", 0);
            }
            json.writeBooleanField("success", false);
        });
    }

    private static void codes(JsonGenerator json, int resultCode, int errorCode) throws IOException {
        json.writeNumberField("resultCode", resultCode);
        json.writeNumberField("errorCode", errorCode);
    }
}
