// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.archive.ConfigArchive.Item;
import io.roster.server.outcome.RegistryException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;

/** Writes an archive in memory, with a step of the thread's {@link Work} for each part. Used once. */
final class ArchiveWriter {
    private static final byte[] NOTHING = {};

    private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(archive, UTF_8);
    private final int maxBytes;

    /** Without their contents. */
    private final List<Item> written = new ArrayList<>();

    private interface Part {
        void write() throws IOException;
    }

    ArchiveWriter(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    byte[] write(Iterator<Item> items, boolean isVersion1) {
        try (zip) {
            // The iterator may read a content in either of its methods.
            while (Work.run(items::hasNext)) {
                write(() -> writeContent(items.next()));
            }
            zip.putNextEntry(new ZipEntry(isVersion1 ? ConfigArchive.APPS : ConfigArchive.METADATA));
            if (!isVersion1) {
                zip.write((written.isEmpty() ? "metadata: []\n" : "metadata:\n").getBytes(UTF_8));
            }
            for (Item item : written) {
                write(() -> zip.write((isVersion1 ? app(item) : metadata(item)).getBytes(UTF_8)));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return archive.toByteArray();
    }

    private void write(Part part) {
        Work.execute(() -> {
            try {
                part.write();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        });
        if (archive.size() > maxBytes) {
            throw RegistryException.exhausted("bytes of an archive", maxBytes, "export one group at a time");
        }
        // The buffer can be twice as long as its content, and is copied at the end.
        Work.checkRoomFor(3L * archive.size());
    }

    private void writeContent(Item item) throws IOException {
        zip.putNextEntry(new ZipEntry(EntryPaths.of(item.group(), item.dataId())));
        zip.write(item.content());
        zip.closeEntry();
        written.add(new Item(item.group(), item.dataId(), NOTHING, item.attributes()));
    }

    /** One element of the list. The library would build a tree of the whole list. */
    private static String metadata(Item item) {
        ConfigAttributes.Patch attributes = item.attributes();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("group", item.group());
        fields.put("dataId", item.dataId());
        fields.put("type", Objects.toString(attributes.type(), ""));
        fields.put("appName", Objects.toString(attributes.app(), ""));
        fields.put("desc", Objects.toString(attributes.description(), ""));
        fields.put("configTags", Objects.toString(attributes.tags(), ""));
        if (!attributes.encryptedDataKey().isEmpty()) {
            fields.put("encryptedDataKey", attributes.encryptedDataKey());
        }
        return new Dump(DumpSettings.builder().build()).dumpToString(List.of(fields));
    }

    private static String app(Item item) {
        String app = Objects.toString(item.attributes().app(), "");
        return app.isEmpty()
                ? ""
                : ConfigArchive.appKey(item.group(), item.dataId()) + '=' + ConfigRules.inOneLine(app) + "\r\n";
    }
}
