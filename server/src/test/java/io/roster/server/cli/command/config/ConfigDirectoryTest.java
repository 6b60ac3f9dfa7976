// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.cli.command.common.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files of a directory are configurations. */
class ConfigDirectoryTest {

    private Path folder;

    @BeforeEach
    void create(@TempDir Path temporary) throws IOException {
        folder = Files.createDirectory(temporary.resolve("config"));
    }

    @Test
    void subdirectoriesAreGroupsUnlessOneIsGiven() throws IOException {
        for (String name : List.of("a", "PAY/b", ".git/config", "PAY/.b.swp", "a~", "README.md")) {
            write(name, "1");
        }
        assertThat(read("")).containsExactly("DEFAULT_GROUP/a=1", "PAY/b=1");
        assertThat(ConfigDirectory.read(folder, "", ConfigDirectory.UsualFiles.SKIP)
                        .leftOut())
                .hasSize(2);
        write("x/y/c", "1");
        assertThatThrownBy(() -> read("")).hasMessageContaining("too deep");
        assertThat(read("G")).containsExactly("G/a=1", "G/b=1", "G/c=1");
        rejects(write("x/a", "1"), "are both G/a");
    }

    @Test
    void aConfigMapIsReadOnceAndWholeWhileItsLinksAreUpdated() throws IOException {
        write("..2026_1/gone", "old");
        write("..2026_2/a", "new");
        write("..2026_2/added", "new");
        link("..data", "..2026_2");
        link("a", "..data/a");
        link("gone", "..data/gone");
        assertThat(read("G")).containsExactly("G/a=new", "G/added=new");
    }

    @Test
    void linksMustLeadToFilesWithinTheDirectory() throws IOException {
        write(".shared/a", "1");
        write(".git/config", "1");
        write("../outside", "1");
        rejects(link("b", "../outside"), "expected: a file within");
        rejects(link("b", ".git/config"), "outside .git");
        rejects(link("b", "missing"), "broken symbolic link");
        rejects(link("b", "."), "cycle");
        link("b", ".shared/a");
        assertThat(read("G")).containsExactly("G/b=1");
    }

    @Test
    void anUnusableFileIsAnErrorAndIsNeverSkipped() throws IOException {
        write("a", "1");
        rejects(write("b", "\uFEFF\n"), "b is blank");
        rejects(write("b copy", "1"), "b copy");
        rejects(write(".rosterignore", "[ab]"), ".rosterignore, line 1");
        rejects(Files.writeString(folder.resolve(".rosterignore"), "a", StandardCharsets.UTF_16LE), "UTF-8");
        rejects(write(".rosterignore", "\uFEFFb\n\uFEFFc"), ".rosterignore, line 2 has an invisible");
        rejects(write("b", "1".repeat(10 << 20)), "too large");
        rejects(Files.writeString(folder.resolve("b"), "é", StandardCharsets.ISO_8859_1), "UTF-8");
        rejects(Files.writeString(folder.resolve("b"), "a=1", StandardCharsets.UTF_16LE), "UTF-8");
    }

    private void rejects(Path file, String problem) throws IOException {
        assertThatThrownBy(() -> read("G")).isInstanceOf(CommandException.class).hasMessageContaining(problem);
        Files.delete(file);
    }

    private Stream<String> read(String group) throws IOException {
        return ConfigDirectory.read(folder, group, ConfigDirectory.UsualFiles.SKIP).entries().stream()
                .map(each -> each.group() + '/' + each.dataId() + '=' + each.content());
    }

    private Path link(String name, String target) throws IOException {
        return Files.createSymbolicLink(folder.resolve(name), Path.of(target));
    }

    private Path write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
