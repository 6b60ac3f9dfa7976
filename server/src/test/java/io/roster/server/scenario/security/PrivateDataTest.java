// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.RosterServer;
import io.roster.server.scenario.storage.DurableDataTest;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What other users of the machine can read of the data of a server. */
@DisabledOnOs(OS.WINDOWS)
class PrivateDataTest {

    private static final Set<PosixFilePermission> OWNER = EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    @TempDir
    private Path folder;

    private Path data() {
        return folder.resolve("data");
    }

    private RosterServer start() throws IOException {
        return RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.WARM_START, true)
                .set(
                        Setting.USERS,
                        new UsersText().user("deployer", "operate *").in(folder.resolve("users.json")))
                .set(Setting.DATA_DIR, data())
                .start();
    }

    /** Starts a server without users in the same directory and publishes a configuration. */
    private void publish() throws IOException {
        try (RosterServer server = DurableDataTest.start(data())) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                    .usePlaintext()
                    .build();
            var unused = ConfigGrpc.newBlockingStub(channel)
                    .publish(PublishConfigRequest.newBuilder()
                            .setKey(ConfigKey.newBuilder().setDataId("orders.yaml"))
                            .setContent("password: secret")
                            .build());
            channel.shutdownNow();
        }
    }

    private List<Path> readableByOthers() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : all()) {
            if (!OWNER.containsAll(Files.getPosixFilePermissions(file))) {
                found.add(file);
            }
        }
        return found;
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> files = Files.walk(data())) {
            return files.toList();
        }
    }

    @Test
    void everythingThatAServerWritesIsPrivate() throws IOException {
        publish();
        try (RosterServer server = start()) {
            assertThat(server.port()).isPositive();
            assertThat(readableByOthers()).isEmpty();
        }
        assertThat(data().resolve("configs")).isDirectory();
        assertThat(readableByOthers()).isEmpty();
    }

    @Test
    void aStartMakesTheDataOfAnEarlierVersionPrivate() throws IOException {
        publish();
        openToAll();
        try (RosterServer server = start()) {
            assertThat(server.port()).isPositive();
            assertThat(readableByOthers()).isEmpty();
        }
    }

    @Test
    void aDirectoryWithFilesOfOthersKeepsItsPermissions() throws IOException {
        publish();
        Path other = Files.writeString(data().resolve("notes.txt"), "");
        openToAll();
        try (RosterServer server = start()) {
            assertThat(server.port()).isPositive();
            assertThat(readableByOthers()).containsExactlyInAnyOrder(data(), other);
        }
    }

    private void openToAll() throws IOException {
        for (Path file : all()) {
            Files.setPosixFilePermissions(
                    file, PosixFilePermissions.fromString(Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--"));
        }
    }
}
