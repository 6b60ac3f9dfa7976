// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Knows the users, checks their credentials, and logs them in.
 *
 * <p>A {@code Principal} keeps the {@code Credential} that proved it, and {@code Authenticator.standing} says what that
 * is worth now. A revoked caller has no grants. An outdated one gets nothing from {@code ConfigDelivery} that holds a
 * secret. Streams, polls and backups are in {@code OpenCalls}, which ends the revoked ones after each change of users.
 * For a Nacos connection, the last token of each user counts ({@code SessionLogins}). A {@code Revocation} is a random
 * mark in the Raft log that later login tokens carry, so it needs no clock.
 *
 * <p>{@code KnownUsers} keeps the directory in force, {@code Authenticator} checks credentials, and
 * {@code AccessControl} authorizes. A removed user gets a {@code Revocation} as a separate command, since members of
 * 0.4 could not derive one. HTTP has no stream, so a route accepts an outdated login only for a request that continues
 * something: a heartbeat of a listed instance, or one of the {@code PolledSubscriptions}.
 *
 * <p>Each member of a cluster has its own users file, so no command edits it there. {@code ClusterFileAccounts} asks
 * the members what their files have under a name, and either stores {@code RevokedTokens} or rejects the change.
 *
 * <p>{@code Issuers} verifies applications' JWTs with cached keys, and {@code SingleSignOn} exchanges a provider's
 * login for a token of Roster. A login in progress is only a signed cookie or the provider's device code, so any member
 * can finish it. A foreign {@code Principal} carries the ids of its matched rules, which {@code UserDirectory} resolves
 * for each request.
 */
@NullMarked
package io.roster.server.security.authentication;

import org.jspecify.annotations.NullMarked;
