// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.roster.server.text.Loggers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A package that has moved is found by its released name and by its present one. */
@Isolated("it changes the levels of this JVM's loggers")
class LogLevelsTest {
    private static final String ROOT = "io.roster.server.";

    @AfterEach
    void resetLevels() {
        for (Logger logger : ((LoggerContext) LoggerFactory.getILoggerFactory()).getLoggerList()) {
            if (Level.TRACE.equals(logger.getLevel())) {
                logger.setLevel(null);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "durable, storage.raft.ratis.RatisLog, true",
        "durable.ratis.RatisLog, storage.raft.ratis.RatisLog, true",
        "storage.raft.ratis.RatisLog, storage.raft.ratis.RatisLog, true",
        "storage, storage.raft.ratis.RatisLog, true",
        "storage, storage.warmstart.SnapshotStore, true",
        "snapshot, storage.warmstart.SnapshotStore, true",
        "snapshot, storage.raft.ratis.RatisLog, false",
        "cluster, cluster.replication.Link, true",
        "cluster.copy, cluster.replication.Link, true",
        "cluster.replication, cluster.replication.Link, true",
        "cluster.ask, cluster.rpc.MemberAgreement, true",
        "cluster.rpc, cluster.replication.Link, false"
    })
    void aLevelAppliesToTheClassesOfThatName(String name, String type, boolean applies) throws ClassNotFoundException {
        LogLevels.set(ROOT + name, "TRACE");

        assertThat(Loggers.of(Class.forName(ROOT + type)).isTraceEnabled()).isEqualTo(applies);
    }
}
