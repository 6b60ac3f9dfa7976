// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ListConfigsRequest;
import java.util.ArrayList;
import java.util.List;

/** Requests the names of a prefix, one page after the other. On a new session it starts from the first page. */
public final class ConfigListing extends UnaryCall<List<ConfigName>> {
    /** Limits the memory. A server stores no more. */
    private static final int MAX_NAMES = 1_000_000;

    private final ConfigName prefix;

    /** Creates the call. The prefix has a namespace. */
    public ConfigListing(ConfigName prefix, long timeoutMs) {
        super("list the configurations " + prefix + '*', timeoutMs);
        this.prefix = prefix;
    }

    @Override
    protected boolean isRead() {
        return true;
    }

    @Override
    protected void sendOn(Session session) {
        requestPage(session, "", new ArrayList<>());
    }

    private void requestPage(Session session, String token, List<ConfigName> names) {
        ListConfigsRequest request = ListConfigsRequest.newBuilder()
                .setNamespace(String.valueOf(prefix.namespace()))
                // As in other calls. Here, the server would list all groups.
                .setGroup(prefix.group().isEmpty() ? ServiceName.DEFAULT_GROUP : prefix.group())
                .setDataIdPrefix(prefix.dataId())
                .setIncludeInherited(true)
                .setPageToken(token)
                .build();
        request(session, ConfigGrpc.getListMethod(), request, page -> {
            page.getConfigsList().forEach(each -> names.add(ConfigMessages.name(each.getKey())));
            if (names.size() > MAX_NAMES) {
                fail(new RosterException(
                        RosterException.Code.RESOURCE_EXHAUSTED,
                        operation() + ": more than " + MAX_NAMES + " have this prefix. Use a longer one"));
            } else if (page.getNextPageToken().isEmpty()) {
                answer().complete(List.copyOf(names));
            } else if (!answer().isDone()) {
                requestPage(session, page.getNextPageToken(), names);
            }
        });
    }
}
