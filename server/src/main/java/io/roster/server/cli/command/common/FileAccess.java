// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes the successor of a file, which the same accounts can read. The mode alone does not say who they are: with a
 * POSIX ACL, its group bits are the ACL's mask (acl(5)). Stateless; thread: any.
 */
final class FileAccess {

    private static final Set<PosixFilePermission> WRITABLE =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private FileAccess() {}

    /**
     * Creates a draft with the owner, group, mode, ACL and other extended attributes of a file.
     *
     * @param draft in a private directory, because others could open it before it has the ACL
     * @throws IOException also if this user cannot give it the owner or the group
     */
    static void writeLike(Path file, Path draft, byte[] content, Consumer<String> warnings) throws IOException {
        // Java has no other way to an ACL of Linux. It ignores the attributes that it cannot set.
        Files.copy(file, draft, StandardCopyOption.COPY_ATTRIBUTES);
        PosixFileAttributeView view =
                Files.getFileAttributeView(draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (view == null) {
            PrivateFiles.write(draft, content, StandardOpenOption.SYNC);
            return;
        }
        PosixFileAttributes wanted = Files.readAttributes(file, PosixFileAttributes.class);
        keepOwnership(wanted, view);
        view.setPermissions(WRITABLE);
        PrivateFiles.write(draft, content, StandardOpenOption.SYNC, LinkOption.NOFOLLOW_LINKS);
        if (isLinux() && !copyExactAcl(file, draft) && isForGroupOnly(wanted.permissions())) {
            warnings.accept("if the directory of " + file + " has a default ACL, its accounts may be able to read the"
                    + " file now. Removing that ACL from the file needs cp of GNU coreutils");
        }
        view.setPermissions(wanted.permissions());
    }

    /** With another owner or group, the same mode would let other accounts in, and lock the application out. */
    private static void keepOwnership(PosixFileAttributes wanted, PosixFileAttributeView draft) throws IOException {
        try {
            draft.setGroup(wanted.group());
            draft.setOwner(wanted.owner());
        } catch (FileSystemException notPermitted) {
            throw new IOException(
                    "it stays as it is, because this user cannot give a new file its owner "
                            + wanted.owner().getName() + " and its group "
                            + wanted.group().getName()
                            + ". Run the command as that owner and as a member of that group, or change them",
                    notPermitted);
        }
    }

    private static boolean isLinux() {
        return System.getProperty("os.name", "").equals("Linux");
    }

    /**
     * A new file inherits the default ACL of its directory. Java can replace that with another ACL, but can neither see
     * nor remove it. Returns false if this system's cp cannot either, like that of BusyBox.
     */
    private static boolean copyExactAcl(Path file, Path draft) {
        try {
            Process copy = new ProcessBuilder(
                            "cp", "--attributes-only", "--preserve=mode", "--", file.toString(), draft.toString())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return copy.onExit().join().exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    /** Only then can an inherited entry add a reader. */
    private static boolean isForGroupOnly(Set<PosixFilePermission> mode) {
        return mode.contains(PosixFilePermission.GROUP_READ) && !mode.contains(PosixFilePermission.OTHERS_READ);
    }
}
