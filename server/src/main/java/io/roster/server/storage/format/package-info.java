// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The format of the files in the data directory, and the mapping between its messages and the server's own types.
 *
 * <p>snapshot.proto and durable.proto declare every stored field. A new field needs the option {@code since} with the
 * format version after that of the last release. {@link io.roster.server.storage.format.FormatVersions} reads the option.
 *
 * <h2>Stored formats and their readers</h2>
 *
 * <p>Format version 9 is that of release 0.10, 8 that of 0.9, and so on. The data of every release must open, and an
 * entry of the Raft log never changes its effect. So each reader below stays, although nothing writes its form any
 * more. Add a row here when a form is replaced.
 *
 * <pre>
 * Up to  Form                                                     Reader
 *
 *        The Raft log, its snapshots, and backups
 * 0.4    A drain is an override with marks; a rule is metadata    ServiceData, with MetadataView
 * 0.4    A rollout is a gray version with a percent rule          ReleasedRollouts
 * 0.4    A command that begins a slow start has no time           DurableServices, as ServiceChange.NOW
 * 0.4    A rollout has a failure of the kind CRASH_LOOP           RolloutMapper
 * 0.5    A rollout has no participants                            RolloutMapper; its next check adds them
 * 0.6    The history says "clients failed" without the cause      RolloutText.ROLLED_BACK
 * 0.7    The history budget shortens the largest history first    ConfigMapper.limits, for OldVersions
 * 0.8    A version ages from its publication                      ConfigMapper.limits, for HistoryRule
 * 0.9    The removal of an override has no revision               DurableCommand.RemoveOverride
 *
 *        Other files
 * 0.2    registry.snapshot has overrides without a revision       WarmStart
 * 0.3    move.plan has no checksum                                PlanFile
 * 0.4    A small content has a file of its own                    ContentFiles
 * 0.6    registry.snapshot has no journal                         UpgradeSnapshot
 * 0.6    registry.removed has the removals since the snapshot     RemovalFile
 * 0.8    registry.pollers is empty                                PollerFile
 * 0.9    move.plan wraps a read-only plan in a failed check       PlanFile
 * 0.9    move.plan has copied accounts among the agreed values    PlanFile
 * </pre>
 *
 * <p>The first two forms remain in the replicated state, because later entries of an old log build on them, and because
 * the members compare digests of that state. An entry converts them on all members at once. {@code DurableCommands}
 * writes it before the next change of an override, and {@code RolloutChecks} when all members respond. {@code
 * storage.raft.ratis} describes the files of Ratis.
 */
@NullMarked
package io.roster.server.storage.format;

import org.jspecify.annotations.NullMarked;
