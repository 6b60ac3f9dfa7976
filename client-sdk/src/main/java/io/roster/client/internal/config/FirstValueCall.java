// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.LocalCall;

/** Waits until the parser of a binding has accepted or rejected the first version, which has arrived already. */
final class FirstValueCall extends LocalCall {
    private final EventLoop loop;
    private final ConfigBinding<?> binding;

    FirstValueCall(EventLoop loop, ConfigBinding<?> binding) {
        super(binding.operation());
        this.loop = loop;
        this.binding = binding;
    }

    @Override
    protected void begin() {
        var unused = binding.firstFailure()
                .thenAccept(failure -> loop.execute(() -> {
                    if (failure == null) {
                        answer().complete(null);
                    } else {
                        fail(failure);
                    }
                }));
    }

    @Override
    protected String onTimeout() {
        return "; the content has arrived, but the parser is slow or the listener executor is busy";
    }
}
