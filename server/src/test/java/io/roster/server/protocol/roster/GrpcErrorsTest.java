// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.Reply;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.registry.ReplyCodes;
import io.roster.server.transport.grpc.GrpcErrors;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A refusal with a retry delay has it in the format that gRPC clients use for their own retries. */
class GrpcErrorsTest {

    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final RegistryException full = RegistryException.exhausted("max-streams", 3, "raise the limit");

    @Test
    void theRetryDelayIsInTheTrailersAndInTheDetails() {
        StatusRuntimeException status = GrpcErrors.status(full.retryAfter(250));
        Metadata trailers = Objects.requireNonNull(status.getTrailers());
        assertThat(trailers.get(PUSHBACK)).isEqualTo("250");
        assertThat(trailers.keys()).contains("grpc-status-details-bin");
        assertThat(status.getStatus().getDescription()).isEqualTo("max-streams: limit of 3 reached (raise the limit)");
    }

    @Test
    void anErrorWithoutARetryDelayHasNoRetryTrailer() {
        Metadata trailers = Objects.requireNonNull(GrpcErrors.status(full).getTrailers());
        assertThat(trailers.get(PUSHBACK)).isNull();
    }

    @Test
    void aWrappedErrorKeepsItsRetryDelay() {
        RegistryException refusal =
                RegistryException.invalid("port", 1, "2").retryAfter(9).within("instance");
        assertThat(refusal.retryAfterMs()).isEqualTo(9);
        assertThat(refusal.field()).isEqualTo("instance.port");
        assertThat(ReplyCodes.of(full.code())).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
    }
}
