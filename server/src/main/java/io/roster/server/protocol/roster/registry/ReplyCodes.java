// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.Reply;
import io.roster.server.outcome.RegistryException;

/** The one table from refusals of the registry to the codes of this protocol's streams. */
public final class ReplyCodes {

    private ReplyCodes() {}

    public static Reply.Code of(RegistryException.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT -> Reply.Code.CODE_INVALID_ARGUMENT;
            case NOT_FOUND -> Reply.Code.CODE_NOT_FOUND;
            case FAILED_PRECONDITION, ALREADY_EXISTS, ABORTED -> Reply.Code.CODE_FAILED_PRECONDITION;
            case RESOURCE_EXHAUSTED -> Reply.Code.CODE_RESOURCE_EXHAUSTED;
            case UNAVAILABLE -> Reply.Code.CODE_UNAVAILABLE;
            case UNIMPLEMENTED -> Reply.Code.CODE_UNIMPLEMENTED;
            case INTERNAL -> Reply.Code.CODE_INTERNAL;
            case UNAUTHENTICATED -> Reply.Code.CODE_UNAUTHENTICATED;
            case PERMISSION_DENIED -> Reply.Code.CODE_PERMISSION_DENIED;
        };
    }
}
