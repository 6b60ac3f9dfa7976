// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigRules;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * Configurations in a zip file, in both formats of Nacos: an entry {@code group/dataId} has the content, and one more entry has the
 * attributes of all. Reading and writing are a {@link Work}. Stateless; thread: any that may work for long.
 */
public final class ConfigArchive {
    /** The entry with the attributes. It is also the field of a refusal that is about this entry. */
    public static final String METADATA = ".metadata.yml";

    /** The applications alone, in lines such as {@code group.dataId~yaml.app=orders}: the format of Nacos 1. */
    static final String APPS = ".meta.yml";

    /** The field of a refusal that is about the file itself. */
    public static final String FIELD = "archive";

    /** The advice for a file that is too large. Most of a database is its history. */
    public static final String SMALLER =
            "at most 10 MiB: several smaller archives, or a dump of only the tables config_info"
                    + " and tenant_info, as from mysqldump nacos config_info tenant_info";

    static final int MAX_ENTRIES = 10_000;

    /** What one error lists, so that it is not shortened. */
    private static final int MAX_LISTED_CHARS = 1_500;

    private static final Pattern ROWS = Pattern.compile(
            "(?i)\\b(?:into|copy)\\s++(?:[\\w`\"-]{1,130}+\\.)?[`\"]?" + DumpRows.TABLE + "[`\"]?[\\s(]");

    private ConfigArchive() {}

    /**
     * One configuration of an archive.
     *
     * @param attributes null stands for those that the archive does not contain
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Item(String group, String dataId, byte[] content, ConfigAttributes.Patch attributes) {}

    /**
     * What an archive contains.
     *
     * @param unusable the configurations that cannot be stored; they are not among the items
     * @param conflict the place of a merge conflict outside of the configurations; empty if there is none
     */
    public record Content(
            List<Item> items,
            ConfigCheck.Source source,
            List<LeftOut> leftOut,
            List<Unusable> unusable,
            List<Sentence> warnings,
            Sentence conflict) {

        /** Copies of stored configurations. */
        public Content(List<Item> items, List<LeftOut> leftOut) {
            this(items, ConfigCheck.Source.STORED, leftOut, List.of(), List.of(), Sentence.EMPTY);
        }

        /** The error that lists the unusable ones. It has the field of the first. */
        public RegistryException rejection(Sentence advice) {
            List<Sentence> listed = new ArrayList<>();
            int chars = 0;
            for (Unusable each : unusable) {
                Sentence entry = CommonText.DETAIL.of(each.name(), each.problem());
                chars += entry.length() + 2;
                if (chars > MAX_LISTED_CHARS) {
                    break;
                }
                listed.add(entry);
            }
            Sentence list = Sentence.join("; ", listed);
            int more = unusable.size() - listed.size();
            return RegistryException.invalidText(
                    unusable.get(0).field(),
                    ConfigText.CANNOT_BE_STORED.of(
                            more > 0 ? ConfigText.AND_MORE_CONFIGURATIONS.of(list, more) : list, advice));
        }
    }

    /**
     * A configuration that cannot be stored.
     *
     * @param field that of the refusal; {@link #FIELD} for its content
     */
    public record Unusable(String group, String dataId, String field, Sentence problem) {

        /** Its group and name. */
        public String name() {
            return group + '/' + dataId;
        }

        @Override
        public String toString() {
            return name() + " (" + problem + ')';
        }
    }

    /**
     * Where the configurations of a file go.
     *
     * @param group empty for the groups that the file names
     * @param sourceNamespace the namespace to take from a dump; empty if the user has chosen none
     */
    public record Target(String namespace, String group, String sourceNamespace) {}

    /** An entry that is no configuration. */
    public record LeftOut(String name, String reason) {
        public static final String NOT_LISTED = "not in " + METADATA;
        public static final String ONLY_LISTED = "only in " + METADATA;
        static final String BLANK = "blank";

        boolean isBlank() {
            return reason.equals(BLANK);
        }

        @Override
        public String toString() {
            return name + " (" + reason + ')';
        }
    }

    /**
     * Reads an archive.
     *
     * @throws RegistryException with INVALID_ARGUMENT if it is damaged, too long or without configurations
     */
    public static Content read(byte[] archive) {
        return Work.run(() -> new ArchiveReader(archive).asExport());
    }

    /** The same for a file that may also be a packed directory, or a dump of MySQL or PostgreSQL. The target is empty. */
    public static Content read(byte[] file, Target target) {
        return read(file, target, (group, dataId) -> false);
    }

    /**
     * The same for any target. Earlier releases have skipped fewer files and have known no repositories, so what they have
     * imported keeps being imported under its name.
     *
     * @param exists whether the target has a configuration, by its group and name, which need not be valid
     */
    public static Content read(byte[] file, Target target, BiPredicate<String, String> exists) {
        if (!target.group().isEmpty()) {
            ConfigRules.group(target.group());
        }
        return Work.run(() -> ZipEntries.isZip(file)
                ? new ArchiveReader(file).asFiles(target, exists)
                : new DumpReader(target, exists).read(file));
    }

    /** Whether a file among others is a dump of Nacos's database, and no configuration. */
    public static boolean isDump(String name, byte[] content) {
        return name.toLowerCase(Locale.ROOT).endsWith(".sql")
                && ROWS.matcher(new String(content, StandardCharsets.ISO_8859_1))
                        .find();
    }

    /** The rejection of a file. */
    static RegistryException invalid(String problem, String expected) {
        return RegistryException.invalidText(
                FIELD, "archive: " + Text.shown(problem) + " (expected: " + expected + ')');
    }

    /** Whether an exception rejects the file, and is not about a limit of the server. */
    static boolean isRejection(RegistryException failure) {
        return failure.code() == RegistryException.Code.INVALID_ARGUMENT;
    }

    /**
     * Writes an archive. Only one content at a time is in memory if the items are created while they are visited.
     *
     * @param isVersion1 whether to write the format of Nacos 1, which has fewer attributes
     * @param maxBytes the longest archive
     * @throws RegistryException with RESOURCE_EXHAUSTED if it would be longer
     */
    public static byte[] write(Iterable<Item> items, boolean isVersion1, int maxBytes) {
        return Work.runOnStored(() -> new ArchiveWriter(maxBytes).write(items.iterator(), isVersion1));
    }

    static String appKey(String group, String dataId) {
        int dot = dataId.lastIndexOf('.');
        String name = dot < 0 ? dataId : dataId.substring(0, dot) + '~' + dataId.substring(dot + 1);
        return group + '.' + name + ".app";
    }
}
