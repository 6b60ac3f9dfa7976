// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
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
    void aDamagedOrTruncatedEntryRejectsTheFile() {
        byte[] zip = streamed(true, 4);
        assertThatThrownBy(() -> ConfigArchive.read(Arrays.copyOf(zip, zip.length - 10)))
                .hasMessageContaining("G/b is damaged or truncated");
        zip[zip.length - 25]++;
        assertThatThrownBy(() -> ConfigArchive.read(zip)).hasMessageContaining("G/b is damaged");
    }

    @ParameterizedTest
    @CsvSource({"6, 9, is encrypted", "8, 12, compression method 12"})
    void namesWhatItCannotRead(int offset, byte value, String problem) {
        byte[] zip = streamed(true, 4);
        zip[offset] = value;
        assertThatThrownBy(() -> ConfigArchive.read(zip)).hasMessageContaining(problem);
    }

    /** The JDK cannot write such a file. It ends with the signature of the central directory. */
    private static byte[] streamed(boolean hasSignature, int sizeBytes) {
        ByteBuffer zip = ByteBuffer.allocate(1_024).order(ByteOrder.LITTLE_ENDIAN);
        for (String name : List.of("G/", "G/a", "G/b")) {
            byte[] content = (name.endsWith("/") ? "" : CONTENT).getBytes(UTF_8);
            zip.putInt(0x04034b50).putShort((short) 20).putShort((short) 8).put(new byte[18]);
            zip.putInt(name.length()).put(name.getBytes(UTF_8)).put(content);
            if (hasSignature) {
                zip.putInt(0x08074b50);
            }
            CRC32 crc = new CRC32();
            crc.update(content);
            byte[] size = Arrays.copyOf(new byte[] {(byte) content.length}, sizeBytes);
            zip.putInt((int) crc.getValue()).put(size).put(size);
        }
        zip.putInt(0x02014b50);
        return Arrays.copyOf(zip.array(), zip.position());
    }
}
