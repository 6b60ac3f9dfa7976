// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.budget.WorkBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZipEntriesTest {
    /** With the signatures of a descriptor and of a header. */
    private static final String CONTENT = "a PK\7\10 1234567890 PK\3\4 b";

    @ParameterizedTest
    @CsvSource({"true, 4", "true, 8", "false, 4", "false, 8"})
    void readsStoredEntriesWithDataDescriptors(boolean hasSignature, int sizeBytes) {
        assertThat(ConfigArchive.read(streamed(hasSignature, sizeBytes)).items())
                .extracting(item -> item.dataId() + new String(item.content(), UTF_8))
                .containsExactly("a" + CONTENT, "b" + CONTENT);
    }

    @Test
    void aDamagedOrTruncatedFileIsRejected() {
        byte[] zip = streamed(true, 4);
        assertThatThrownBy(() -> ConfigArchive.read(Arrays.copyOf(zip, zip.length - 10)))
                .hasMessageContaining("the file is damaged or truncated");
        zip[new String(zip, ISO_8859_1).lastIndexOf(CONTENT)]++;
        assertThatThrownBy(() -> ConfigArchive.read(zip)).hasMessageContaining("G/b is damaged");
    }

    @ParameterizedTest
    @CsvSource({"8, 9, is encrypted", "10, 12, compression method 12", "10, 93, compression method 93"})
    void namesWhatItCannotRead(int offset, byte value, String problem) {
        byte[] zip = streamed(true, 4);
        zip[new String(zip, ISO_8859_1).indexOf("PK\1\2") + offset] = value;
        assertThatThrownBy(() -> ConfigArchive.read(zip)).hasMessageContaining(problem);
    }

    @Test
    void aSymbolicLinkIsLeftOutAndNamed() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipArchiveOutputStream zip = new ZipArchiveOutputStream(archive)) {
            for (String name : List.of("G/a", "G/link")) {
                ZipArchiveEntry entry = new ZipArchiveEntry(name);
                entry.setUnixMode(name.equals("G/link") ? UnixStat.LINK_FLAG : UnixStat.FILE_FLAG);
                zip.putArchiveEntry(entry);
                zip.write('a');
                zip.closeArchiveEntry();
            }
        }

        ConfigArchive.Content content = ConfigArchive.read(archive.toByteArray());

        assertThat(content.items()).extracting(ConfigArchive.Item::dataId).containsExactly("a");
        assertThat(content.leftOut()).containsExactly(new ConfigArchive.LeftOut("G/link", "a symbolic link"));
    }

    /** That is the budget of a heap of 128 MiB. */
    @Test
    void theMostEntriesFitIntoASmallBudgetAndALargerDirectoryEndsWithIt() throws IOException {
        WorkBudget budget = new WorkBudget(32 << 20, 60_000);
        byte[] most = withEntries(ConfigArchive.MAX_ENTRIES);
        byte[] tooMany = withEntries(90_000);

        assertThat(budget.run(() -> ConfigArchive.read(most)).items()).hasSize(ConfigArchive.MAX_ENTRIES);
        assertThatThrownBy(() -> budget.run(() -> ConfigArchive.read(tooMany))).hasMessageContaining("needs more");
    }

    private static byte[] withEntries(int count) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (int i = 0; i < count; i++) {
                zip.putNextEntry(new ZipEntry("G/" + i));
                zip.write('1');
            }
        }
        return archive.toByteArray();
    }

    /** The JDK cannot write such a file (PKWARE's APPNOTE, section 4.3). */
    private static byte[] streamed(boolean hasSignature, int sizeBytes) {
        ByteBuffer zip = ByteBuffer.allocate(1_024).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer directory = ByteBuffer.allocate(1_024).order(ByteOrder.LITTLE_ENDIAN);
        for (String name : List.of("G/", "G/a", "G/b")) {
            byte[] content = (name.endsWith("/") ? "" : CONTENT).getBytes(UTF_8);
            CRC32 crc = new CRC32();
            crc.update(content);
            directory.putInt(0x02014b50).putShort((short) 20).putShort((short) 20);
            directory.putShort((short) 8).put(new byte[6]).putInt((int) crc.getValue());
            directory.putInt(content.length).putInt(content.length).putInt(name.length());
            directory.put(new byte[10]).putInt(zip.position()).put(name.getBytes(UTF_8));

            zip.putInt(0x04034b50).putShort((short) 20).putShort((short) 8).put(new byte[18]);
            zip.putInt(name.length()).put(name.getBytes(UTF_8)).put(content);
            if (hasSignature) {
                zip.putInt(0x08074b50);
            }
            byte[] size = Arrays.copyOf(new byte[] {(byte) content.length}, sizeBytes);
            zip.putInt((int) crc.getValue()).put(size).put(size);
        }
        int start = zip.position();
        zip.put(directory.flip()).putInt(0x06054b50).putInt(0);
        zip.putShort((short) 3).putShort((short) 3);
        zip.putInt(directory.limit()).putInt(start).putShort((short) 0);
        return Arrays.copyOf(zip.array(), zip.position());
    }
}
