// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fuzz.FuzzTarget;
import io.roster.server.outcome.RegistryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Any file is read or rejected as invalid, and its contents are those that the JDK reads. Checksums keep the fuzzer out of
 * the entries, so an input that is no zip file is packed first: it has names and contents, with a zero after each.
 */
public final class ZipTarget implements FuzzTarget {

    private static final List<String> ENTRIES = List.of(
            """
            g/a.yaml\0a: 1\0g/b\0b\0.metadata.yml\0metadata:
            - dataId: a.yaml
              group: g
              type: yaml
              desc: 'x'
              appName: shop
              configTags: a,b
            - {dataId: c, group: g}
            """,
            "g/a.yaml\0a: 1\0.meta.yml\0g.a~yaml.app=shop\r\n",
            "export/\0\0export/g/a\0限\0__MACOSX/._a\0x\0.DS_Store\0x",
            "a.properties\0a=1\0g/empty\0 ");

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>(FuzzTarget.utf8(ENTRIES.toArray(String[]::new)));
        for (int method : List.of(ZipEntry.STORED, ZipEntry.DEFLATED)) {
            seeds.add(pack(ENTRIES.get(1).getBytes(UTF_8), method));
        }
        return seeds;
    }

    @Override
    public void check(byte[] input) throws IOException {
        boolean isZip = input.length > 1 && input[0] == 'P' && input[1] == 'K';
        byte[] archive = isZip ? input : pack(input, ZipEntry.STORED);
        for (String group : List.of("", "chosen")) {
            List<ConfigArchive.Item> items;
            try {
                items = ConfigArchive.read(archive, new ConfigArchive.Target("public", group, ""))
                        .items();
            } catch (RegistryException rejection) {
                assertThat(rejection.code()).isEqualTo(RegistryException.Code.INVALID_ARGUMENT);
                continue;
            }
            List<String> contents = contentsInJdk(archive);
            if (contents != null) {
                assertThat(items).allSatisfy(item -> assertThat(contents).contains(new String(item.content(), UTF_8)));
            }
        }
    }

    /** Null if the JDK rejects the file, or stops before the central directory and so misses entries. */
    private static @Nullable List<String> contentsInJdk(byte[] archive) {
        List<String> contents = new ArrayList<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive), ISO_8859_1)) {
            while (zip.getNextEntry() != null) {
                contents.add(new String(zip.readAllBytes(), UTF_8));
            }
            int listed = new String(archive, ISO_8859_1).split("PK\1\2", -1).length - 1;
            return contents.size() < listed ? null : contents;
        } catch (IOException | IllegalArgumentException rejected) {
            return null;
        }
    }

    private static byte[] pack(byte[] entries, int method) throws IOException {
        String[] parts = new String(entries, ISO_8859_1).split("\0", -1);
        Map<String, byte[]> byName = new LinkedHashMap<>();
        for (int i = 0; i + 1 < parts.length; i += 2) {
            byName.put(parts[i], parts[i + 1].getBytes(ISO_8859_1));
        }
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (Map.Entry<String, byte[]> each : byName.entrySet()) {
                ZipEntry entry = new ZipEntry(each.getKey());
                CRC32 crc = new CRC32();
                crc.update(each.getValue());
                entry.setMethod(method);
                entry.setSize(each.getValue().length);
                entry.setCrc(crc.getValue());
                entry.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
                zip.putNextEntry(entry);
                zip.write(each.getValue());
            }
        }
        return archive.toByteArray();
    }
}
