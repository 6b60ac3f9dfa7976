// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.files.Leftovers;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.fixture.server.FileDamage;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Damages each kind of file of one member in turn, while the others keep the quorum. */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
class DamagedMemberTest extends Sites {

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final Map<String, String> published = new TreeMap<>();

    /** This member creates the log, so it must never fall back to a group of its own. */
    private final int port =
            ports.stream().min(Comparator.comparing(String::valueOf)).orElseThrow();

    private Map<Setting, Object> settings;
    private Path data;
    private Site member;
    private Site other;

    @BeforeEach
    void startCluster() throws IOException {
        Path key = Files.writeString(folder.resolve("key"), "k".repeat(44));
        settings = Map.of(Setting.WARM_START, true, Setting.LEAVE_GRACE, 0, Setting.TOKEN_KEY, key);
        List<Site> members = cluster(ports, settings);
        data = folder.resolve("member-" + port);
        member = members.get(ports.indexOf(port));
        other = members.get((ports.indexOf(port) + 1) % ports.size());
        other.register("ephemeral", 1);
        publish(member, "first");
        members.forEach(each -> published.forEach(each::awaitContent));
        // Another member leads from now on, and its term closes the first segment.
        crash();
        publish(other, "second");
        startAndCheck("third");
    }

    @Test
    void aMemberGetsAllDataBackByItself() throws IOException {
        eventually(() -> assertThat(kinds()).contains("registry.others", "token.key.required", "common-version"));
        // The segments come first, because a snapshot removes them.
        Set<String> kinds =
                new LinkedHashSet<>(List.of("log_N-N", "log_inprogress_N", "snapshot.N_N", "snapshot.N_N.md5"));
        kinds.addAll(kinds());
        for (String kind : kinds) {
            for (FileDamage damage : List.of(FileDamage.FLIPPED, FileDamage.HALVED, FileDamage.DELETED)) {
                if (!kind.startsWith("snapshot")) {
                    eventually(() -> assertThat(kinds()).contains(kind));
                }
                if (kind.startsWith("log_")) {
                    crash();
                } else {
                    member.close();
                }
                damageAll(kind, damage);
                startAndCheck(kind + "-" + damage);
            }
        }
    }

    /** No file shows the loss, and the leader believes that the member has these entries. */
    @Test
    void aLostTailComesBackWithoutAnotherWrite() throws IOException {
        String large = "x".repeat(100_000);
        eventually(() -> member.publish("large", large));
        published.put("large", large);
        crash();
        damageAll("log_inprogress_N", FileDamage.HALVED);

        startAndCheck("later");
    }

    /** Stops the member, and takes back the snapshot that this writes. */
    private void crash() throws IOException {
        Path log = data.resolve("durable");
        DataFiles.copy(log, folder.resolve("crashed"));
        member.close();
        Leftovers.delete(log);
        Files.move(folder.resolve("crashed"), log);
    }

    private void damageAll(String kind, FileDamage damage) throws IOException {
        assertThat(kinds()).contains(kind);
        for (Path file : DataFiles.in(data)) {
            if (DataFiles.kind(file).equals(kind)) {
                damage.applyTo(data.resolve(file));
            }
        }
    }

    private void startAndCheck(String next) {
        member = opened(member(port, ports, settings));
        published.forEach(member::awaitContent);
        member.awaitPorts("ephemeral", 1);
        publish(member, next);
        published.forEach(other::awaitContent);
        Leftovers.delete(data, "durable.damaged-*");
    }

    /** Leaves out the files that a member treats as a standalone server does. */
    private List<String> kinds() {
        return DataFiles.in(data).stream()
                .map(DataFiles::kind)
                .filter(kind -> !kind.matches(
                        "SHA.*|.*lock|.*tmp|.*opened-by|version|registry\\.(snapshot.*|changes.*|journal)"))
                .toList();
    }

    /** There may be no leader for a moment. */
    private void publish(Site site, String name) {
        eventually(() -> site.publish(name, "content of " + name));
        published.put(name, "content of " + name);
    }
}
