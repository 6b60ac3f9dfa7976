// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import com.google.common.hash.Hashing;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.security.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings about the cluster. Immutable. */
public final class ClusterSetup {

    private final ServerConfig server;
    private final SettingValues values;
    private final TlsSettings tls;

    ClusterSetup(ServerConfig server, SettingValues values, TlsSettings tls) {
        this.server = server;
        this.values = values;
        this.tls = tls;
    }

    boolean isCluster() {
        return !values.text(Setting.CLUSTER_MEMBERS).isEmpty();
    }

    /** The address to which the cluster port is bound. */
    public String bind() {
        String address = values.text(Setting.CLUSTER_BIND);
        return address.isEmpty() ? server.bind() : address;
    }

    /** The port for the other servers of the cluster. */
    public int port() {
        return port(values);
    }

    static int port(SettingValues values) {
        return values.text(Setting.CLUSTER_PORT).isEmpty()
                ? values.count(Setting.PORT) - 1_000
                : values.count(Setting.CLUSTER_PORT);
    }

    /** The addresses must be valid, and other machines must not reach the cluster port without a certificate. */
    void check() {
        MemberSource members = members();
        if (members == null) {
            return;
        }
        if (members.isFixed()) {
            try {
                members.read();
            } catch (IOException unresolved) {
                // The start reads the list again, and reports this as a failure that is worth a restart.

            }
        }
        if (!isLoopback(bind()) && !values.flag(Setting.INSECURE) && tls() == null) {
            throw ConfigException.of(
                    Setting.CLUSTER_MEMBERS,
                    values.text(Setting.CLUSTER_MEMBERS),
                    "--cluster-ca to authenticate the members, or a loopback address for --bind or"
                            + " --cluster-bind, or --insecure to let anyone join");
        }
    }

    /** The servers of the cluster; null if there is none. */
    public @Nullable MemberSource members() {
        return isCluster()
                ? new ClusterMembers(
                        values.text(Setting.CLUSTER_MEMBERS), bind(), port(), values.count(Setting.CLUSTER_SIZE))
                : null;
    }

    /**
     * How the server takes part in a cluster.
     *
     * @param self this server in the list of members
     */
    public ClusterConfig of(Member self) {
        String advertised = values.text(Setting.CLUSTER_ADVERTISE);
        return new ClusterConfig(
                values.text(Setting.NODE_NAME),
                advertised.isEmpty() ? self.host() : advertised,
                server.port(),
                server.grpcPort(),
                values.millis(Setting.NODE_LOSS_GRACE),
                values.millis(Setting.PARTITION_GRACE),
                settingsOfCluster());
    }

    /** The settings that must be equal on all servers of a cluster; the users as a digest of their file. */
    private Map<String, String> settingsOfCluster() {
        Map<String, String> equal = new HashMap<>();
        for (Setting setting : Setting.values()) {
            if (setting.group() == Setting.Group.LIVENESS || setting.group() == Setting.Group.REGISTRY_LIMITS) {
                equal.put(setting.key(), values.text(setting));
            }
        }
        // Release 0.9 sends this value for an unset limit, and warns of a member that sends another one.
        equal.replace(Setting.MAX_METADATA_LENGTH.key(), "", "1024");
        equal.put(Setting.PROMETHEUS_URL.key(), values.text(Setting.PROMETHEUS_URL));
        Path users = server.users();
        try {
            equal.put(
                    Setting.USERS.key(),
                    users == null
                            ? ""
                            : Hashing.sha256()
                                    .hashBytes(Files.readAllBytes(users))
                                    .toString());
        } catch (IOException unreadable) {
            throw ConfigException.of(Setting.USERS, String.valueOf(users), "a readable file");
        }
        return Map.copyOf(equal);
    }

    /** Whether registrations of ephemeral instances are acknowledged when all servers of the cluster list them. */
    public boolean isAcknowledgedByAll() {
        String level = values.word(Setting.ACK_LEVEL);
        if (!level.equals("all") && !level.equals("local")) {
            throw ConfigException.of(Setting.ACK_LEVEL, level, Setting.ACK_LEVEL.range());
        }
        return level.equals("all");
    }

    /**
     * The files of certificates and keys for the connections between the servers of the cluster; null if they are not
     * encrypted.
     *
     * @throws ConfigException if this server has no certificate of its own
     */
    public @Nullable TlsFiles tls() {
        return tls.clusterFiles();
    }

    static boolean isLoopback(String bind) {
        try {
            return Stream.of(InetAddress.getAllByName(bind)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unknown) {
            // Binding the port will fail, with a better message.
            return true;
        }
    }
}
