// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS of one probe: it sends the probe's name, and explains a failure. It is a context because gRPC accepts nothing
 * smaller. Thread: any; the connection's loop publishes the engine.
 */
final class ProbeTls extends SslContext {

    private static final String FAILED = "the TLS handshake failed: ";

    /** What a session reports until its handshake is complete; see {@link SSLEngine#getSession}. */
    private static final String NO_CIPHER = "SSL_NULL_WITH_NULL_NULL";

    private final Probe probe;
    private final SslContext shared;
    private final CertificateRequests.Note certificate = new CertificateRequests.Note();
    private volatile @Nullable SSLEngine engine;

    /** @param shared has {@link CertificateRequests} as its key manager */
    ProbeTls(Probe probe, SslContext shared) {
        this.probe = probe;
        this.shared = shared;
    }

    /** Ends the probe if TLS has caused this failure. */
    void onFailure(@Nullable Throwable failure) {
        TlsFailure kind = TlsFailure.of(failure);
        if (kind == TlsFailure.REJECTED && certificate.isRequested()) {
            kind = TlsFailure.CLIENT_CERTIFICATE;
        }
        if (kind != null) {
            probe.end(Outcome.FAILED, FAILED + kind.reason());
        }
    }

    /** The instance has closed the connection without a response. Ends the probe if TLS may be the cause. */
    void onClosed() {
        SSLEngine used = engine;
        if (certificate.isRequested()) {
            probe.endDropped("the instance asked for a TLS client certificate, then closed the connection");
        } else if (used != null && used.getSession().getCipherSuite().equals(NO_CIPHER)) {
            probe.endDropped(FAILED + "the instance closed the connection");
        }
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        SSLEngine created = shared.newEngine(allocator);
        SSLParameters parameters = created.getSSLParameters();
        parameters.setServerNames(probe.authority().serverNames());
        parameters.setSNIMatchers(List.of(certificate));
        created.setSSLParameters(parameters);
        engine = created;
        return created;
    }

    /**
     * Ignores the peer. With one, the engine would send no SNI for a name without a dot, and could resume the session of
     * another probe instead of testing the handshake.
     */
    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return newEngine(allocator);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return shared.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty still requires this method.
    public io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return shared.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return shared.sessionContext();
    }
}
