// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMembersTest {

    @Test
    void aServerFindsItselfByItsHostName() throws IOException {
        String name = InetAddress.getLocalHost().getHostName();
        MemberList members = new ClusterMembers(
                        name + ".members.invalid:7848,other.members.invalid:7848", "0.0.0.0", 7_848, 3)
                .read();
        assertThat(members.self()).isEqualTo(new Member(name + ".members.invalid", 7_848));
        assertThat(members.others()).containsExactly(new Member("other.members.invalid", 7_848));
    }

    @Test
    void anAddressThatTheServerIsBoundToIsSurerThanItsHostName() throws IOException {
        String name = InetAddress.getLocalHost().getHostName();

        assertThat(new ClusterMembers(name + ".members.invalid:7848,127.0.0.2:7848", "127.0.0.2", 7_848, 3)
                        .read()
                        .self())
                .isEqualTo(new Member("127.0.0.2", 7_848));
    }

    @Test
    void theMembersInAFileCanChange(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("members");
        Files.writeString(file, "# a comment\n\n 127.0.0.1:7848 \n127.0.0.1:7948\n");
        ClusterMembers source = new ClusterMembers("file:" + file, "127.0.0.1", 7_848, 3);
        assertThat(source.read()).isEqualTo(members(7_948));
        source.change("127.0.0.1:8048", true);
        source.change("127.0.0.1:8048", true);
        assertThat(source.read()).isEqualTo(members(7_948, 8_048));
        source.change("127.0.0.1:7948", false);
        assertThat(source.read()).isEqualTo(members(8_048));
        assertThat(file).hasContent("# a comment\n\n 127.0.0.1:7848 \n127.0.0.1:8048\n");
        assertThatThrownBy(() -> source.change("127.0.0.1", true)).isInstanceOf(ConfigException.class);
    }

    private static MemberList members(int... others) {
        return new MemberList(
                new Member("127.0.0.1", 7_848),
                Arrays.stream(others)
                        .mapToObj(port -> new Member("127.0.0.1", port))
                        .toList());
    }

    @Test
    void aFileIsReadAsEditorsAndSpreadsheetsSaveIt(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("members");
        ClusterMembers source = new ClusterMembers("file:" + file, "127.0.0.1", 7_848, 3);
        for (String text : List.of(
                "\uFEFF127.0.0.1:7848\r\n127.0.0.1:7948 # second\r\n",
                "\"127.0.0.1:7848\";\n\"127.0.0.1:7948\";",
                "127.0.0.1:7848,\u00A0127.0.0.1:7948")) {
            for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
                Files.writeString(file, text, charset);
                assertThat(source.read()).isEqualTo(members(7_948));
            }
        }
        Files.writeString(file, "127.0.0.1:7848\nmembers");
        assertThatThrownBy(source::read).hasMessageContaining("members in line 2");
    }

    @Test
    void onlyAFileCanBeChanged() {
        ClusterMembers source = new ClusterMembers("127.0.0.1:7848", "127.0.0.1", 7_848, 3);
        assertThatThrownBy(() -> source.change("127.0.0.1:7948", true)).hasMessageContaining("use file:PATH");
    }

    @Test
    void theSizeOfAClusterFoundByDnsDoesNotDependOnTheAnswer() throws IOException {
        MemberList members = new ClusterMembers("dns:localhost:7848", "127.0.0.1", 7_848, 3).read();
        assertThat(members).isEqualTo(new MemberList(new Member("127.0.0.1", 7_848), List.of(), 3));
    }

    @Test
    void theManifestForKubernetesUsesSettingsThatExist() throws IOException {
        String manifest = Files.readString(Path.of("release/chart/templates/roster.yaml"));
        List<String> options = Pattern.compile("- --([a-z-]+)=")
                .matcher(manifest)
                .results()
                .map((MatchResult option) -> option.group(1))
                .toList();
        assertThat(options).contains("cluster-members");
        assertThat(manifest).contains("--cluster-advertise=$(POD).{{ $name }}-members.$(NAMESPACE).svc");
        assertThat(Arrays.stream(Setting.values()).map(Setting::key)).containsAll(options);
    }
}
