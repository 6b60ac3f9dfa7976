// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.roster.client.ConfigName;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.Snapshot;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/**
 * Names a value of the local cache.
 *
 * @param subject what a server grants or denies access to; also for logs
 * @param variant which part of the subject
 */
public record CacheKey<T extends MessageLite>(String subject, String variant, Parser<T> parser) {
    /** The value is marked as removed if the configuration does not exist. */
    public static CacheKey<Configuration> config(ConfigName name) {
        return new CacheKey<>("the configuration " + name, "", Configuration.parser());
    }

    public static CacheKey<Snapshot> instances(ServiceName service, View view) {
        return new CacheKey<>(
                "the instance list of " + service,
                service.group() + " " + view.clusters() + view.healthyOnly() + metadata(view),
                Snapshot.parser());
    }

    private static String metadata(View view) {
        List<String> parts = new ArrayList<>();
        new TreeMap<>(view.metadata()).forEach((key, value) -> Collections.addAll(parts, key, value));
        return parts.isEmpty() ? "" : " " + view.prefersMetadata() + hash(parts);
    }

    public static CacheKey<ListServicesResponse> services(String prefix) {
        return new CacheKey<>("the list of services", prefix, ListServicesResponse.parser());
    }

    /** How the names of all files of the subject begin. */
    String filePrefix() {
        return hash(List.of(subject)) + "-";
    }

    /** Each application has its own file: one may accept a content that another one rejects. */
    String fileName(String application) {
        return filePrefix() + hash(List.of(variant, application));
    }

    /** A file name for any strings, which does not reveal them. */
    public static String hash(List<String> parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            parts.forEach(part -> digest.update((part.length() + ":" + part).getBytes(StandardCharsets.UTF_8)));
            return HexFormat.of().formatHex(digest.digest(), 0, 16);
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }
}
