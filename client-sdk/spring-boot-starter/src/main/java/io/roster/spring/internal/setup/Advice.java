// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import java.util.Map;
import java.util.Objects;

/**
 * The settings or grants that help against a failure. It travels as a suppressed exception, so that the failure keeps
 * its type and a stack trace shows it too. Thread: any.
 */
public final class Advice extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private static final String CREDENTIALS = "roster.user and roster.password, roster.token or roster.token-file.";

    /** The client keeps trying after each of these, so they all end as a timeout. */
    static final String UNREACHABLE =
            "Check that Roster is running at the address in roster.server. If it is slow, raise roster.timeout."
                    + " If the server uses TLS, set roster.tls-ca; for a client certificate, set roster.ssl.bundle."
                    + " If the last error is UNAUTHENTICATED, check "
                    + CREDENTIALS;

    /** By the last word of {@link RosterException#field}. */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("servers", "roster.server"),
            Map.entry("namespace", "roster.namespace"),
            Map.entry("group", "roster.group"),
            Map.entry("timeout", "roster.timeout"),
            Map.entry("gracePeriod", "roster.grace-period"),
            Map.entry("tokenFile", "roster.token-file"),
            Map.entry("tls", "roster.tls-ca and roster.ssl.bundle"),
            Map.entry("labels", "roster.labels"),
            Map.entry("ip", "roster.instance.ip"),
            Map.entry("port", "roster.instance.port"),
            Map.entry("cluster", "roster.instance.cluster"),
            Map.entry("weight", "roster.instance.weight"),
            Map.entry("metadata", "roster.instance.metadata"));

    private Advice(String action) {
        super(action, null, false, false);
    }

    /** Returns the failure with the advice. */
    public static <T extends Throwable> T add(T failure, String action) {
        failure.addSuppressed(new Advice(action));
        return failure;
    }

    public static String forImport(RosterException failure, ConfigName name, RosterProperties.Cache cache) {
        return switch (failure.code()) {
            case TIMEOUT -> UNREACHABLE + System.lineSeparator() + withoutServer(cache);
            case PERMISSION_DENIED ->
                "Check roster.namespace and roster.group, or ask an operator for the grant " + readGrant(name, "")
                        + ".";
            case FAILED_PRECONDITION ->
                "If the server cannot decrypt the configuration, ask an operator to run `roster secret status` and to"
                        + " add the key to --secret-keys.";
            default -> forAny(failure);
        };
    }

    private static String withoutServer(RosterProperties.Cache cache) {
        if (!cache.enabled()) {
            return "To start while Roster is down, set roster.cache.enabled=true.";
        }
        return "The local cache in " + cache.path() + " does not have this configuration."
                + (cache.secrets()
                        ? ""
                        : " A configuration with sealed values is cached only if roster.cache.secrets=true.")
                + " In a container, point roster.cache.directory at a volume.";
    }

    public static String forCiphertext(ConfigName name) {
        return "Ask an operator for the grant " + readGrant(name, ", \"secrets\": true")
                + " in the server's users file."
                + " If the application does not use these values, set roster.config.ciphertext=ignore.";
    }

    private static String readGrant(ConfigName name, String more) {
        return "{\"role\": \"read\", \"namespace\": \"%s\", \"config\": \"%s/%s\"%s}"
                .formatted(name.namespace(), name.group(), name.dataId(), more);
    }

    public static String forRegistration(RosterException failure, String namespace, ServiceName service) {
        if (failure.code() != RosterException.Code.PERMISSION_DENIED) {
            return forAny(failure);
        }
        return "To register, the application needs the grant {\"role\": \"write\", \"namespace\": \"%s\", \"service\": \"%s\"}."
                        .formatted(namespace, service.name())
                + " If it only calls services or reads configurations, set roster.instance.register=false.";
    }

    /** Empty where only the stack trace can help. */
    static String forAny(RosterException failure) {
        return switch (failure.code()) {
            case TIMEOUT -> UNREACHABLE;
            case UNAUTHENTICATED -> "Check " + CREDENTIALS;
            case PERMISSION_DENIED ->
                "Check roster.namespace and roster.group, or ask an operator for a grant with the role named above.";
            case INVALID_ARGUMENT -> "Check " + property(failure) + ".";
            case RESOURCE_EXHAUSTED -> "Ask an operator to raise the limit named above.";
            case UNIMPLEMENTED ->
                "The server does not support this call. Check that roster.server is the address of a"
                        + " Roster server, and upgrade the server if it is older than the starter.";
            default -> "";
        };
    }

    private static String property(RosterException failure) {
        String word = Objects.requireNonNullElse(failure.field(), "")
                .replaceAll("\\[.*?]", "")
                .replaceFirst(".*\\.", "");
        return PROPERTIES.getOrDefault(
                word, "spring.application.name, spring.config.import and the roster.* properties");
    }
}
