// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.cluster.member.MemberList;
import io.roster.server.files.PrivateFiles;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The secret by which members without certificates recognize each other: {@code token.key}. Once all members have proved that they
 * have it, it is required. A file records that, so that a restart does not open the cluster port again. Thread: any.
 */
public final class ClusterKey {

    private static final Logger log = LoggerFactory.getLogger(ClusterKey.class);

    private static final String ALGORITHM = "HmacSHA256";

    /** Contains a signature, so that it does not count for a key that has replaced this one. */
    private static final String FILE = "token.key.required";

    /** The file is written once. */
    private static final Purpose WRITES = new Purpose("cluster-key", "writes of " + FILE, 1, 0);

    private final SecretKeySpec key;
    private final Path file;
    private final Supplier<MemberList> members;
    private final Lane disk;

    /** Whether each member had the key when it last answered. */
    private final Map<String, Boolean> holders = new ConcurrentHashMap<>();

    private volatile boolean isRequired;

    /** @param data the data directory */
    public ClusterKey(byte[] key, Path data, Supplier<MemberList> members, Workers workers) throws IOException {
        this.key = new SecretKeySpec(key, ALGORITHM);
        this.file = data.resolve(FILE);
        this.members = members;
        this.disk = workers.open(WRITES);
        this.isRequired = Files.exists(file) && isSignature(Files.readString(file, StandardCharsets.ISO_8859_1), FILE);
        if (!isRequired && Files.exists(file)) {
            log.warn(
                    "{} is damaged or belongs to another key; unless the key was changed on purpose, check that all"
                            + " members have the same one",
                    file);
        }
    }

    /** Logs that a member has no key. That is no warning at a loopback address, which only programs of this machine reach. */
    public static void logAbsence(String member) {
        log.atLevel(member.matches("(127\\..*|localhost|\\[::1]):\\d+") ? Level.INFO : Level.WARN)
                .log("the cluster port accepts connections without authentication. To secure it, set"
                        + " --cluster-ca, or give all members the same --token-key");
    }

    /** Whether calls and answers without a proof are refused. */
    boolean isRequired() {
        return isRequired;
    }

    /** The same key signs login tokens. Those have no spaces, so that no result of this method is the signature of one. */
    String sign(String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return Base64.getEncoder().encodeToString(mac.doFinal(bytes("cluster " + text)));
        } catch (GeneralSecurityException failure) {
            throw new IllegalStateException("every JDK has HMAC with SHA-256", failure);
        }
    }

    boolean isSignature(@Nullable String signature, String text) {
        return signature != null && MessageDigest.isEqual(bytes(sign(text)), bytes(signature));
    }

    /** A member has answered a call, with or without a proof. */
    void onAnswer(String member, boolean hasKey) {
        if (isRequired) {
            return;
        }
        Boolean before = holders.put(member, hasKey);
        if (hasKey) {
            requireIfShared();
        } else if (before == null || before) {
            log.warn(
                    "member {} has a different token.key or none, so the cluster port accepts connections"
                            + " without authentication. To secure it, set --cluster-ca, or give all members the"
                            + " same --token-key",
                    member);
        }
    }

    private synchronized void requireIfShared() {
        MemberList present = members.get();
        long others = present.others().stream()
                .filter(other -> holders.getOrDefault(other.name(), false))
                .count();
        if (!isRequired && others > 0 && others + 1 >= present.size()) {
            isRequired = true;
            log.info("all members have the same token.key: from now on, the cluster port rejects servers"
                    + " without this key");
            disk.offer(this::save);
        }
    }

    private void save() {
        try {
            PrivateFiles.createDirectories(file.toAbsolutePath().resolveSibling(""));
            PrivateFiles.write(file, bytes(sign(FILE)));
        } catch (IOException failure) {
            log.warn(
                    "{} cannot be written, so after a restart the cluster port requires no authentication until"
                            + " all members have responded: {}",
                    file,
                    failure.getMessage());
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
