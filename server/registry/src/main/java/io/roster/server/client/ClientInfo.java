// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.text.Text;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The identity of a client. The server has verified only its address and its principal, so limits, permissions and the
 * audit log use nothing else. Long strings are cut, and surplus labels are left out: see {@link Text#shown}.
 *
 * @param protocol {@code native}, {@code unary}, {@code nacos}, {@code http} or {@code xds}
 * @param address the trusted address, {@code ip:port}: the peer of the connection, or the client of a trusted proxy
 * @param reportedHost the IP address that the client reports as its own; empty unless it differs from the trusted one
 * @param process an ID that all connections of the client's process report, or empty
 * @param principal the name of its user, token or certificate; empty if authentication is off or it is not known yet
 * @param app the application's name as sent, or empty; see {@link Client#application}
 * @param sdk the client library and its version, or empty
 * @param labels free labels
 * @param connectedAtMs wall clock, milliseconds since 1970
 */
public record ClientInfo(
        String protocol,
        String address,
        String reportedHost,
        String process,
        String principal,
        String app,
        String sdk,
        Map<String, String> labels,
        long connectedAtMs) {
    private static final int MAX_LABELS = 32;

    public ClientInfo {
        process = Text.shown(process);
        app = Text.shown(app);
        sdk = Text.shown(sdk);
        labels = labels.entrySet().stream()
                .limit(MAX_LABELS)
                .collect(Collectors.toUnmodifiableMap(
                        label -> Text.shown(label.getKey()),
                        label -> Text.shown(label.getValue()),
                        (first, same) -> first));
    }

    /** Describes a client that reports neither its address nor its process. */
    public ClientInfo(
            String protocol,
            String address,
            String principal,
            String app,
            String sdk,
            Map<String, String> labels,
            long connectedAtMs) {
        this(protocol, address, "", "", principal, app, sdk, labels, connectedAtMs);
    }

    /** Describes a client whose principal is not known, and that reports neither its address nor its process. */
    public ClientInfo(
            String protocol, String address, String app, String sdk, Map<String, String> labels, long connectedAtMs) {
        this(protocol, address, "", app, sdk, labels, connectedAtMs);
    }

    /** Whether a client has sent a real name for its application. Most Nacos clients send a placeholder. */
    public static boolean isAppName(String app) {
        return !app.isEmpty() && !app.equals("unknown") && !app.equals("-");
    }

    /** Returns a copy with the IP address and the process ID that the client reports. Both may be any string. */
    public ClientInfo reporting(String ip, String processId) {
        return new ClientInfo(
                protocol,
                address,
                ClientHosts.of(host(), ip).reported(),
                processId,
                principal,
                app,
                sdk,
                labels,
                connectedAtMs);
    }

    /** The trusted IP address. */
    public String host() {
        return Text.host(address);
    }

    /** The client's own IP address: the reported one, else the trusted one. */
    public String ownHost() {
        return hosts().own();
    }

    /** The client's {@linkplain #ownHost own IP address} with the port of its connection. */
    public String ownAddress() {
        return reportedHost.isEmpty() ? address : reportedHost + address.substring(host().length());
    }

    /** The client's trusted and reported IP addresses. */
    public ClientHosts hosts() {
        return new ClientHosts(host(), reportedHost);
    }

    /**
     * The zone in the client's labels, or empty. Nacos clients put a prefix before the labels of their applications.
     */
    public String zoneLabel() {
        return labels.getOrDefault("zone", labels.getOrDefault("app_zone", ""));
    }
}
