// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration of all ports: one certificate, and the authorities for client certificates. Changed files apply
 * to new connections; existing connections continue. Invalid files have no effect. Thread: any.
 */
public final class ServerTls {

    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /**
     * The cipher suites with forward secrecy and authenticated encryption; Java 8 and newer support them. The first
     * three belong to TLS 1.3.
     */
    public static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private final TlsFiles files;
    private final PemFile certificate;
    private final PemFile key;

    /** It also keeps the previous key, so a running TLS handshake finishes with the certificate that it started with. */
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();

    private final @Nullable ReloadingTrustManager trust;
    private final Peers peers;
    private volatile ServerCertificate current;
    private volatile List<CertificateLifetime> lifetimes;

    /** Who is at the other end of the connections. */
    public enum Peers {
        CLIENTS("tls-client-ca"),
        MEMBERS("cluster-ca");

        /** The setting that names the file of authorities, for errors. */
        private final String authoritySetting;

        Peers(String authoritySetting) {
            this.authoritySetting = authoritySetting;
        }
    }

    private ServerTls(TlsFiles files, Peers peers) throws UnusableFileException {
        this.files = files;
        this.peers = peers;
        this.certificate = new PemFile("tls-cert", files.certificate());
        this.key = new PemFile("tls-key", files.key());
        ServerCertificate first = readCertificate();
        keys.updateIdentityCredentials(first.chain().toArray(new X509Certificate[0]), first.key());
        this.current = first;
        Path authority = files.clientAuthority();
        this.trust = authority == null ? null : ReloadingTrustManager.read(authorities(authority));
        this.lifetimes = lifetimesWith(first.chain());
    }

    private PemFile authorities(Path file) {
        return new PemFile(peers.authoritySetting, file);
    }

    private ServerCertificate readCertificate() throws UnusableFileException {
        ServerCertificate read = ServerCertificate.read(certificate, key);
        if (peers == Peers.MEMBERS) {
            read.requireUsableBetweenMembers(certificate, key);
        }
        return read;
    }

    /**
     * Reads the files, and reloads them when they change.
     *
     * @throws IOException if they are invalid or unreadable
     */
    public static ServerTls open(TlsFiles files, FileWatcher watch) throws IOException {
        return open(files, Peers.CLIENTS, watch);
    }

    /**
     * Reads the files, and reloads them when they change.
     *
     * @throws IOException if they are invalid or unreadable, or if these peers would reject them
     */
    public static ServerTls open(TlsFiles files, Peers peers, FileWatcher watch) throws IOException {
        FileWatcher.FileStates before = FileWatcher.FileStates.of(files.all());
        ServerTls tls = new ServerTls(files, peers);
        watch.watch(before, tls::read);
        return tls;
    }

    /** Replaces either everything or nothing: a new key with an old certificate would break every TLS handshake. */
    private synchronized void read() throws UnusableFileException {
        ServerCertificate next = readCertificate();
        Path authority = files.clientAuthority();
        if (trust != null && authority != null) {
            trust.replace(ReloadingTrustManager.manager(authorities(authority)));
        }
        keys.updateIdentityCredentials(next.chain().toArray(new X509Certificate[0]), next.key());
        current = next;
        lifetimes = lifetimesWith(next.chain());
    }

    private List<CertificateLifetime> lifetimesWith(List<X509Certificate> chain) {
        Path authority = files.clientAuthority();
        return Stream.concat(
                        chain.stream().map(each -> CertificateLifetime.of(certificate, each)),
                        trust == null || authority == null
                                ? Stream.empty()
                                : CertificateLifetime.ofAuthorities(authorities(authority), trust.authorities(), chain))
                .toList();
    }

    /** The lifetimes of the chain and of the CAs that are in use. */
    public List<CertificateLifetime> lifetimes() {
        return lifetimes;
    }

    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /** Why others refuse the certificate of this server now, as far as its time is concerned; empty if they do not. */
    public String problem() {
        return current.problem();
    }

    /** Checks the certificates of clients, in a cluster also those of other servers; null if clients need none. */
    public @Nullable X509ExtendedTrustManager trust() {
        return trust;
    }

    public TlsFiles.ClientAuth clientAuth() {
        return files.clientAuth();
    }
}
