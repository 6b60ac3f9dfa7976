// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.server.core.model.CheckedNetworks;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/** Opens every connection to a source, so that a read-only plan is enforced in one place. Thread: any that may wait. */
public final class SourceConnector {

    private final Map<String, Source.Opener> openers;
    private final CheckedNetworks allowed;

    /** Takes the openers by the schemes of their addresses */
    public SourceConnector(Map<String, Source.Opener> openers, CheckedNetworks allowed) {
        this.openers = openers;
        this.allowed = allowed;
    }

    public SourceAddress address(CheckSourceRequest request) {
        return SourceAddress.of(request, openers.keySet(), allowed);
    }

    /** A connection for one task. */
    public Source open(MovePlan plan) throws IOException {
        return open(plan, new SourceLoad(), new SourceReader.Listener() {});
    }

    public Source open(MovePlan plan, SourceLoad load, SourceReader.Listener listener) throws IOException {
        SourceAddress address =
                address(plan.getSource()).withCheckedProduct(plan.getCheck().getProduct());
        Source source = Objects.requireNonNull(openers.get(address.scheme())).open(address, load, listener);
        return plan.getReadOnly() ? new Source(source.reader(), null) : source;
    }
}
