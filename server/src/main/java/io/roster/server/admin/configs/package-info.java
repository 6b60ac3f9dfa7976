// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Reads, publishes, imports and exports configurations, the same for every protocol.
 *
 * <p>A protocol asks {@code ConfigPermissions} once for a permit, and passes it to {@code ConfigPublisher}. The publisher
 * runs {@code NewNames} and {@code SecretChecks} before a command enters the Raft log, because old logs must still
 * replay. {@code expected_revision} is checked when the log is applied. {@code base_revision} guards a version that the
 * write does not replace, so {@code ConfigChecks} checks it before the write, after an empty command has brought the
 * member up to date.
 *
 * <p>{@code ConfigDelivery} decrypts sealed values for clients with the secrets grant. Nacos clients compare the MD5 of
 * what they received, so it translates that to the stored MD5. Listener lists and rollouts never see the MD5 of a plain
 * text. A listener is not notified while its read would fail.
 *
 * <p>{@code ApplyPlan} compares each file with the current content and its {@code Ownership}, and produces one
 * conditional batch. The server decides which files need a rollout, and {@code config apply --rollout} is a loop in the
 * command. {@code Ownership} names the owner's running rollout, so its promotion counts as an apply also after the
 * command has ended. An import's {@code plan} is a hash of its effects and of the revisions that it replaces, so any
 * member can check it without stored state.
 *
 * <p>{@code DeliverySummary} counts the listeners of one version for {@code --wait} and the console. Between members, a
 * need for a restart travels as applied with property names.
 *
 * <p>{@code Config/Search} and the Nacos search share {@code ContentSearch}, which scans stored contents. There is no
 * index.
 */
@NullMarked
package io.roster.server.admin.configs;

import org.jspecify.annotations.NullMarked;
