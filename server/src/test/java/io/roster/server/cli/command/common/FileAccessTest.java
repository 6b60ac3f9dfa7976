// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The same accounts can read a file after a command has replaced it. */
@Tag("commands")
@EnabledOnOs(OS.LINUX)
class FileAccessTest {

    private static final String ACCESS_ACL = "system.posix_acl_access";
    private static final String DEFAULT_ACL = "system.posix_acl_default";

    /** user::rw-, user:65534:r--, group::---, mask::r--, other::---, as in linux/posix_acl_xattr.h. */
    private static final String NOBODY_READS = "02000000" + "01000600ffffffff" + "02000400feff0000" + "04000000ffffffff"
            + "10000400ffffffff" + "20000000ffffffff";

    private Path folder;
    private Path file;

    @BeforeEach
    void createFile(@TempDir Path temporary) throws IOException {
        folder = temporary;
        file = Files.writeString(folder.resolve("file"), "the old content");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void aFileKeepsItsAclAndItsOtherAttributes() throws IOException {
        setAttribute(file, ACCESS_ACL, NOBODY_READS);
        setAttribute(file, "user.origin", "2a");
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        String before = access(file);

        assertThat(replace(file)).isEmpty();

        assertThat(access(file)).isEqualTo(before).contains(NOBODY_READS, "user.origin");
        assertThat(Files.getLastModifiedTime(file).toMillis()).isPositive();
        assertThat(folder.toFile().list()).containsExactly("file");
    }

    @Test
    void aFileDoesNotGetTheDefaultAclOfItsDirectory() throws IOException {
        setAttribute(folder, DEFAULT_ACL, NOBODY_READS);
        String before = access(file);

        assertThat(replace(file)).isEmpty();

        assertThat(access(file)).isEqualTo(before).doesNotContain(ACCESS_ACL);
    }

    @Test
    void aNewFileIsPrivateDespiteADefaultAcl() throws IOException {
        setAttribute(folder, DEFAULT_ACL, NOBODY_READS);

        assertThat(replace(folder.resolve("new"))).isEmpty();

        assertThat(Files.getPosixFilePermissions(folder.resolve("new")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void withoutGnuCpAFileKeepsItsAclAndTheCommandWarns() throws IOException {
        setAttribute(file, ACCESS_ACL, NOBODY_READS);
        String before = access(file);

        assertThat(replaceUnder("env", "PATH=" + folder)).contains("default ACL");

        assertThat(file).hasContent("new");
        assertThat(access(file)).isEqualTo(before);
    }

    @Test
    void aReadOnlyFileIsReplaced() throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
        String before = access(file);

        assertThat(isRoot() ? replaceUnder("setpriv", "--bounding-set=-dac_override") : replaceUnder())
                .doesNotContain("cannot write", "default ACL");

        assertThat(file).hasContent("new");
        assertThat(access(file)).isEqualTo(before);
    }

    @Test
    void aFileWhoseGroupCannotBeKeptStaysAsItIs() throws IOException {
        assumeTrue(isRoot(), "only root can give a file a foreign group");
        Files.setAttribute(file, "unix:gid", 65534);
        String before = access(file);

        assertThat(replaceUnder("setpriv", "--bounding-set=-chown")).contains("it stays as it is", "its group");

        assertThat(file).hasContent("the old content");
        assertThat(access(file)).isEqualTo(before);
        assertThat(folder.toFile().list()).containsExactly("file");
    }

    /** Replaces a file, and prints the warnings or the error. */
    public static void main(String[] args) {
        try {
            new OutputFile(args[0]).replace("new".getBytes(UTF_8), System.out::println);
        } catch (IOException failure) {
            System.out.println(failure.getMessage());
        }
    }

    /** Returns the warnings. */
    private static List<String> replace(Path target) throws IOException {
        List<String> warnings = new ArrayList<>();
        new OutputFile(target.toString()).replace("new".getBytes(UTF_8), warnings::add);
        assertThat(target).hasContent("new");
        return warnings;
    }

    /** Replaces the file in a process that these words start. */
    private String replaceUnder(String... launcher) throws IOException {
        List<String> words = new ArrayList<>(List.of(launcher));
        words.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                FileAccessTest.class.getName(),
                file.toString()));
        return run(words);
    }

    private boolean isRoot() throws IOException {
        return Files.getAttribute(folder, "unix:uid").equals(0);
    }

    /** Java sees only the attributes of the namespace "user". */
    private static void setAttribute(Path path, String name, String hex) throws IOException {
        String script = "import os, sys; os.setxattr(sys.argv[1], sys.argv[2], bytes.fromhex(sys.argv[3]))";
        run(List.of("python3", "-c", script, path.toString(), name, hex));
    }

    /** The owner, group, mode and extended attributes. */
    private static String access(Path path) throws IOException {
        return run(List.of("python3", "-c", """
            import os, sys
            path = sys.argv[1]
            status = os.stat(path)
            print(status.st_uid, status.st_gid, oct(status.st_mode))
            print(sorted((name, os.getxattr(path, name).hex()) for name in os.listxattr(path)))
            """, path.toString()));
    }

    private static String run(List<String> words) throws IOException {
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }
}
