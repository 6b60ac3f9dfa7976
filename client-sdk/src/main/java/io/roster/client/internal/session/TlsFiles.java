// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.ManagedChannel;
import io.roster.client.internal.shared.PemText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens channels with the certificates in files that another process renews. The files are read again before each
 * connection, and replace the previous ones only if all of them are usable. Any thread; this object's lock guards
 * {@code reading}, and there is one reader at a time.
 */
public final class TlsFiles implements ChannelFactory {
    private static final Logger log = LoggerFactory.getLogger(TlsFiles.class);

    /** The CAs, and for mutual TLS then the certificate and the key. */
    private volatile List<PemText> files;

    private volatile TlsChannels channels;
    private volatile boolean isFailing;
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);

    private TlsFiles(Path... paths) throws IOException {
        List<PemText> first = new ArrayList<>();
        for (Path path : paths) {
            first.add(pem(path));
        }
        channels = parse(first);
        files = first;
    }

    /** Trusts the CAs in a file. */
    public static TlsFiles read(Path authorities) throws IOException {
        return new TlsFiles(authorities);
    }

    /** Also presents a certificate. */
    public static TlsFiles read(Path certificate, Path key, Path authorities) throws IOException {
        return new TlsFiles(authorities, certificate, key);
    }

    /** The content of the certificate's file. Only for mutual TLS. */
    public byte[] certificate() {
        return files.get(1).text().getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public synchronized CompletableFuture<?> prepare() {
        if (reading.isDone()) {
            reading = CompletableFuture.runAsync(this::readAgain, task -> {
                Thread reader = new Thread(task, "roster-tls-files");
                reader.setDaemon(true);
                reader.start();
            });
        }
        return reading;
    }

    @Override
    public ManagedChannel open(ServerAddress address) {
        return channels.open(address);
    }

    private void readAgain() {
        try {
            List<PemText> next = new ArrayList<>();
            for (PemText known : files) {
                // A pipe can be read only once.
                if (!Files.isRegularFile(known.path())) {
                    throw new IOException(known + " is missing or not a regular file");
                }
                next.add(pem(known.path()));
            }
            if (!next.equals(files)) {
                channels = parse(next);
                files = next;
                log.info("new connections use the changed TLS files {}", next);
            }
            isFailing = false;
        } catch (IOException | IllegalArgumentException unusable) {
            if (!isFailing) {
                log.warn("keeping the previous certificates: {}", reason(unusable));
            }
            isFailing = true;
        }
    }

    /** Describes why files cannot be used. The message of a file system's exception is often only the path. */
    public static String reason(Exception failure) {
        return failure instanceof FileSystemException ? failure.toString() : String.valueOf(failure.getMessage());
    }

    private static PemText pem(Path path) throws IOException {
        return new PemText(path, Files.readString(path, StandardCharsets.ISO_8859_1));
    }

    private static TlsChannels parse(List<PemText> files) throws IOException {
        X509Certificate[] authorities = files.get(0).certificates();
        if (files.size() == 1) {
            return TlsChannels.of(authorities).checked();
        }
        X509Certificate[] chain = files.get(1).certificates();
        return TlsChannels.of(
                        chain, files.get(2).privateKeyOf(chain[0], files.get(1).path()), authorities)
                .checked();
    }
}
