// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The ways to read a configuration without asking for a quorum. A response that is marked as stale promises nothing, so
 * it fails with UNAVAILABLE here, like no response. The calls lead past the {@link Network}. Thread: any.
 */
enum PlainRead {
    NATIVE {
        @Override
        String content(Member member, String key, long timeoutMs) {
            AtomicReference<Metadata> trailers = new AtomicReference<>();
            String content;
            try {
                content = ConfigGrpc.newBlockingStub(member.channel())
                        .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                        .withInterceptors(
                                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
                        .get(GetConfigRequest.newBuilder()
                                .setKey(ConfigKey.newBuilder().setDataId(key))
                                .build())
                        .getContent();
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw failure;
                }
                content = Effect.ABSENT;
            }
            if (Boolean.parseBoolean(Objects.requireNonNull(trailers.get()).get(STALE_TRAILER))) {
                throw marked();
            }
            return content;
        }
    },
    NACOS_V1 {
        @Override
        String content(Member member, String key, long timeoutMs) throws IOException {
            return get(member, "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + key, timeoutMs);
        }
    },
    NACOS_V3 {
        @Override
        String content(Member member, String key, long timeoutMs) throws IOException {
            String body = get(member, "/nacos/v3/client/cs/config?groupName=DEFAULT_GROUP&dataId=" + key, timeoutMs);
            return JSON.readTree(body).path("data").path("content").asText(Effect.ABSENT);
        }
    };

    private static final String STALE_HEADER = "Roster-Stale";
    private static final Metadata.Key<String> STALE_TRAILER =
            Metadata.Key.of(STALE_HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final JsonMapper JSON = new JsonMapper();

    Effect read(Member member, String key, long timeoutMs) {
        try {
            return Effect.read(content(member, key, timeoutMs));
        } catch (IOException failure) {
            throw Status.UNAVAILABLE.withCause(failure).asRuntimeException();
        }
    }

    /** Returns {@link Effect#ABSENT} if the server says that the configuration does not exist. */
    abstract String content(Member member, String key, long timeoutMs) throws IOException;

    private static String get(Member member, String path, long timeoutMs) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + member.port() + path).toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout(Math.toIntExact(timeoutMs));
        String content = Effect.ABSENT;
        if (request.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND) {
            try (InputStream body = request.getInputStream()) {
                content = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
        if (Boolean.parseBoolean(request.getHeaderField(STALE_HEADER))) {
            throw marked();
        }
        return content;
    }

    private static StatusRuntimeException marked() {
        return Status.UNAVAILABLE.withDescription("marked as stale").asRuntimeException();
    }
}
