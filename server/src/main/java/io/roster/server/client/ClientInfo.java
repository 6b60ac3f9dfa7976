// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.text.Text;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The description of a client for operators. The server bases no decision on it, except that the clients of one principal
 * share a quota. Long texts are cut, and surplus labels are left out: see {@link Text#shown}.
 *
 * @param protocol the protocol that the client speaks: {@code native}, {@code unary}, {@code nacos} or {@code http}
 * @param address the client's address, {@code ip:port}
 * @param principal the name of its user, token or certificate; empty if authentication is off or it is not known yet
 * @param app the application's name, or empty
 * @param sdk the client library and its version, or empty
 * @param labels free labels
 * @param connectedAtMs wall clock, milliseconds since 1970
 */
public record ClientInfo(
        String protocol,
        String address,
        String principal,
        String app,
        String sdk,
        Map<String, String> labels,
        long connectedAtMs) {

    private static final int MAX_LABELS = 32;

    public ClientInfo {
        app = Text.shown(app);
        sdk = Text.shown(sdk);
        labels = labels.entrySet().stream()
                .limit(MAX_LABELS)
                .collect(Collectors.toUnmodifiableMap(
                        label -> Text.shown(label.getKey()),
                        label -> Text.shown(label.getValue()),
                        (first, same) -> first));
    }

    /** The description of a client whose principal is not known. */
    public ClientInfo(
            String protocol, String address, String app, String sdk, Map<String, String> labels, long connectedAtMs) {
        this(protocol, address, "", app, sdk, labels, connectedAtMs);
    }
}
