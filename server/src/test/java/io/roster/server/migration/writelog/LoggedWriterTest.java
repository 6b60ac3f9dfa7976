// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.writelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.SourceWrite;
import io.roster.server.RosterServer;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.nacos.NacosSource;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.settings.Setting;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes that need a cut-over or a race, made directly to a real server. */
class LoggedWriterTest {
    private final WriteLog log = new WriteLog(null, () -> 1);
    private RosterServer server;
    private Source source;

    @BeforeEach
    void connect(@TempDir Path folder) throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder)
                .start();
        SourceAddress address = SourceAddress.of(
                CheckSourceRequest.newBuilder()
                        .setSource("nacos://127.0.0.1:" + server.port() + "?api=1")
                        .build(),
                Set.of("nacos"),
                CheckedNetworks.LOOPBACK);
        source = Objects.requireNonNull(LoggedWriter.around(
                                Map.of(
                                        "nacos",
                                        (nacos, load, listener) ->
                                                NacosSource.open(nacos, load, listener, new Workers())),
                                log)
                        .get("nacos"))
                .open(address, new SourceLoad(), new SourceReader.Listener() {});
    }

    @AfterEach
    void stop() {
        source.close();
        server.close();
    }

    @Test
    void anOverrideIsRecordedAndCanBeRestored() throws IOException {
        ServiceName service = new ServiceName("public", "g", "orders");
        Instance replica =
                MigrationMarks.withLongLease(Instance.of("127.0.0.9", 1).withWeight(2), 0);
        source.writer().register(service, replica);
        source.writer().override(service, replica.withWeight(5));

        assertThat(log.since(0)).hasSize(1);
        SourceWrite write = Objects.requireNonNull(log.find(log.since(0).get(0).getId()));
        SourceValueRef target = new SourceValueRef(write.getTarget());
        assertThat(target.digest(target.read(source.reader()))).isEqualTo(write.getWrittenDigest());
        target.put(source, write.getReplaced(), target.read(source.reader()));
        assertThat(Objects.requireNonNull(source.reader().details(service)).instances())
                .extracting(Instance::weight)
                .containsExactly(2.0);
    }

    @Test
    void aDeletionLeavesAContentThatHasChangedSinceItWasRead() throws IOException {
        ConfigReader configs = Objects.requireNonNull(source.reader().configs());
        ConfigKey key = new ConfigKey("public", "g", "a");
        source.writer().write(key, "", version("newer"), null);

        assertThatThrownBy(() -> source.writer().write(key, "", null, version("older")))
                .hasMessageContaining("just changed");
        assertThat(configs.read(key)).containsKey("");
    }

    @Test
    void aDeregistrationLeavesAnInstanceThatHasChangedSinceItWasRead() throws IOException {
        ServiceName service = new ServiceName("public", "g", "orders");
        Instance read = Instance.of("127.0.0.9", 1).asPersistent();
        source.writer().register(service, read.withWeight(2));

        assertThatThrownBy(() -> source.writer().deregister(service, read)).hasMessageContaining("just changed");
        assertThat(Objects.requireNonNull(source.reader().details(service)).instances())
                .hasSize(1);
    }

    private static Version version(String content) {
        return new Version(content, ConfigAttributes.NONE, null, new ConfigChange("", "", "", 0));
    }
}
