// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

/** How a client authenticates. The text form contains no secret. */
public sealed interface ClientIdentity
        permits ClientIdentity.Anonymous, ClientIdentity.Token, ClientIdentity.Password, TokenFile {

    /** By its TLS certificate or not at all. */
    record Anonymous() implements ClientIdentity {}

    /** By a token that does not expire. */
    record Token(String secret) implements ClientIdentity {
        @Override
        public String toString() {
            return "a token";
        }
    }

    /** By a login with user and password, which returns a token that expires. */
    record Password(String user, String password) implements ClientIdentity {
        @Override
        public String toString() {
            return "user " + user;
        }
    }
}
