// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.storage.raft.CommandLog.MAX_COMMAND_BYTES;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis. */
final class LogSettings {

    private static final String SEGMENT_SIZE = "8MB";

    /** For entries that a member may still need; older ones are read from their files. Ratis would keep 200 MB. */
    private static final long CACHE_BYTES =
            Math.min(200 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Space that is filled with zeros in advance, so that most writes do not change the length of the file. */
    private static final String PREALLOCATED = "256KB";

    /** A longer command is refused before it reaches the log; the rest is for the fields that Ratis adds. */
    static final int MAX_ENTRY_BYTES = MAX_COMMAND_BYTES + 4_096;

    /** Never reached: {@link LogMachine#needsSnapshot} decides. Ratis takes one at the stop only if this is set. */
    private static final long COMMANDS_PER_SNAPSHOT = 1_000_000_000;

    /** A leader that is silent for this time is replaced. Shorter times are not safe on a busy machine. */
    static final long MIN_ELECTION_MS = 1_000;

    private static final long MAX_ELECTION_MS = 1_800;

    /** Longer than the time in which a server repeats a command. */
    private static final long REPEATED_WRITES_MS = 60_000;

    /** One megabyte a second: a slow link, or a very busy machine. */
    private static final int MIN_BYTES_PER_MS = 1_000;

    private LogSettings() {}

    /**
     * Creates the settings for a directory.
     *
     * @param hasPeers whether other servers have a copy of the log
     * @param isNew whether this server has just created the log
     */
    static RaftProperties properties(Path directory, boolean hasPeers, boolean isNew) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new GroupRpc.Type());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_SIZE));
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(CACHE_BYTES));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(PREALLOCATED));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(MAX_ENTRY_BYTES));
        // Ratis requires 8 bytes more than the longest entry.
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(MAX_ENTRY_BYTES + 8));
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // An entry for each new commit index would double the forced writes. See FollowerAppender and CommitMark.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // With this, a server that has failed to append once would fail each time until it restarts.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, COMMANDS_PER_SNAPSHOT);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        // By default, Ratis shuts down after a process pause of a minute.
        TimeDuration never = TimeDuration.valueOf(10_000, TimeUnit.DAYS);
        properties.setTimeDuration(RaftServerConfigKeys.CLOSE_THRESHOLD_KEY, never);
        if (hasPeers) {
            RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ms(MIN_ELECTION_MS));
            RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ms(MAX_ELECTION_MS));
            // A leader steps down if a large entry delays its heartbeats. It may be the only member that can win the
            // next election, and would by default stay out of it for 10 s.
            RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, ms(MAX_ELECTION_MS));
            RaftServerConfigKeys.RetryCache.setExpiryTime(properties, ms(REPEATED_WRITES_MS));
        } else {
            RaftServerConfigKeys.RetryCache.setExpiryTime(properties, ms(1_000));
        }
        if (isNew || !hasPeers) {
            // The only member needs no time to find another leader.
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, ms(1));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, ms(2));
        }
        return properties;
    }

    /** What a timeout adds for sending, writing and applying so many bytes. */
    static long transferMs(int bytes) {
        return bytes / MIN_BYTES_PER_MS;
    }

    private static TimeDuration ms(long ms) {
        return TimeDuration.valueOf(ms, TimeUnit.MILLISECONDS);
    }
}
