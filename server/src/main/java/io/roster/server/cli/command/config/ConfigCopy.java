// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Table;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.secret.SealedValue;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.outcome.RegistryException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * What copying the stable version of one configuration over another would do. Nothing is ever decrypted for it.
 *
 * @param copied the stable version of the source, own or inherited, with its content
 * @param replaced the same of the target; its revision is 0 if there is none
 */
record ConfigCopy(ConfigVersions source, Configuration copied, ConfigVersions target, Configuration replaced) {

    static ConfigCopy read(Connection server, ConfigVersions source, ConfigVersions target) {
        return new ConfigCopy(
                source,
                source.withContent(server, source.stable()),
                target,
                target.withContent(server, target.stable()));
    }

    /** A key as {@code namespace/group/name}, with the defaults filled in. */
    static String path(ConfigKey key) {
        return namespace(key) + '/' + group(key) + '/' + key.getDataId();
    }

    String sourceName() {
        return path(source.key()) + " (" + revision(source) + ')';
    }

    String targetName() {
        return path(target.key());
    }

    /** Whether the target has its own version with this content and these attributes. */
    boolean isUnchanged() {
        return !target.isInherited() && replaced.getRevision() != 0 && !differs();
    }

    /** Whether the copy takes anything away from the clients of the target. */
    boolean replaces() {
        return target.isRollingOut() || (replaced.getRevision() != 0 && differs());
    }

    /** What the copy {@link #replaces}. */
    String conflict() {
        if (target.isRollingOut()) {
            return "a rollout of " + targetName() + " is running";
        }
        return targetName()
                + (target.isInherited()
                        ? " inherits a different version from namespace " + target.ancestor()
                        : " exists and differs from the source");
    }

    /** The versions that a user could expect to be copied or replaced, but that are not, and the side effects. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (source.isRollingOut()) {
            warnings.add("a rollout of the source is running; its new content is not copied");
        }
        source.grayNames().forEach(gray -> warnings.add("the source's gray version " + gray + " is not copied"));
        target.grayNames()
                .forEach(gray -> warnings.add("the target's gray version " + gray + " stays, and its clients keep it"));
        if (target.isRollingOut()) {
            warnings.add(
                    isUnchanged()
                            ? "a rollout of the target is running, and continues"
                            : "a rollout of the target is running; copying ends it");
        }
        if (target.isInherited()) {
            warnings.add("after the copy, the target no longer inherits changes from namespace " + target.ancestor());
        }
        if (SealedValues.occurIn(replaced.getContent()) && !SealedValues.occurIn(copied.getContent())) {
            warnings.add("the target has sealed values, and the source has none");
        }
        if (!source.key().getDataId().equals(target.key().getDataId())) {
            warnOfName(warnings);
        }
        return warnings;
    }

    /** Applications choose the parser by the name, and Nacos clients also the decryption. */
    private void warnOfName(List<String> warnings) {
        String implied = ConfigRules.typeOf(target.key().getDataId());
        String type = ConfigRules.usualType(copied.getType());
        if (implied != null && !implied.equals(type) && !type.equals(ConfigAttributes.DEFAULT_TYPE)) {
            warnings.add("the copy keeps the type " + type + ", but applications read its name as " + implied);
        }
        if (!copied.getEncryptedDataKey().isEmpty()) {
            warnings.add(
                    "the source is encrypted; Nacos clients decrypt the copy only if its name has the same cipher- prefix");
        }
    }

    /** The server rejects such a value too, but cannot say what to do about a copy. */
    void checkSealedValues() {
        ConfigKey key = target.key();
        for (String value : SealedValues.find(copied.getContent(), copied.getType(), key.getDataId())) {
            try {
                SecretScope scope = SealedValue.parse(value).scope();
                if (!scope.contains(ConfigRules.key(namespace(key), group(key), key.getDataId()))) {
                    throw new CommandException("nothing was copied, because a value is sealed for " + scope
                            + " and cannot be decrypted in " + targetName() + ". Seal the target's value with roster"
                            + " secret seal " + DeliveryText.name(key)
                            + ", and publish the content with roster config put");
                }
            } catch (RegistryException damaged) {
                throw new CommandException("nothing was copied: " + damaged.text());
            }
        }
    }

    void printDiff(PrintWriter out) {
        String oldName = replaced.getRevision() == 0 ? "/dev/null" : targetName() + " (" + revision(target) + ')';
        new ContentDiff(oldName, replaced.getContent(), sourceName(), copied.getContent()).print(out);
    }

    void printAttributeChanges(PrintWriter out) {
        if (replaced.getRevision() != 0) {
            attributeChanges().forEach(change -> out.println(Table.printable(change)));
        }
    }

    /** The request that publishes the copy, unless the stable version of the target has another revision. */
    PublishConfigRequest.Builder publication(long expectedRevision) {
        PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder()
                .setKey(target.key())
                .setContent(copied.getContent())
                .setType(copied.getType())
                .setApp(copied.getApp())
                .setTags(copied.getTags())
                .setDescription(copied.getDescription())
                .setEncryptedDataKey(copied.getEncryptedDataKey())
                .setStrict(true);
        return target.expecting(expectedRevision, request);
    }

    /** For {@link WriteWarnings}. The source is among them, so that it is not suggested as a similar name. */
    List<ConfigWrite> writes() {
        return List.of(
                WriteWarnings.write(target.key(), copied.getContent())
                        .setCreates(replaced.getRevision() == 0)
                        .build(),
                ConfigWrite.newBuilder().setKey(source.key()).build());
    }

    /** The dry run of the publication. */
    PublishConfigRequest check(boolean isForced) {
        PublishConfigRequest.Builder request =
                publication(replaced.getRevision()).setCheckOnly(true);
        if (isForced) {
            // A dry run ignores force. Without a syntax, it still checks the permission, the names and the secrets.
            return request.setStrict(false)
                    .setType(ConfigAttributes.DEFAULT_TYPE)
                    .build();
        }
        // Nacos clients publish everything as text, but applications parse it by its name.
        String implied = ConfigRules.typeOf(target.key().getDataId());
        return implied != null && copied.getType().equals(ConfigAttributes.DEFAULT_TYPE)
                ? request.setType(implied).build()
                : request.build();
    }

    private boolean differs() {
        return !copied.getContent().equals(replaced.getContent())
                || !attributeChanges().isEmpty();
    }

    private List<String> attributeChanges() {
        List<String> changes = new ArrayList<>();
        addChange("type", each -> ConfigRules.usualType(each.getType()), changes);
        addChange("description", Configuration::getDescription, changes);
        addChange("application", Configuration::getApp, changes);
        addChange("tags", Configuration::getTags, changes);
        if (!copied.getEncryptedDataKey().equals(replaced.getEncryptedDataKey())) {
            changes.add("The encrypted data key differs.");
        }
        return changes;
    }

    private void addChange(String name, Function<Configuration, String> attribute, List<String> changes) {
        String before = attribute.apply(replaced);
        String after = attribute.apply(copied);
        if (!before.equals(after)) {
            changes.add(name + ": \"" + before + "\" -> \"" + after + '"');
        }
    }

    private static String revision(ConfigVersions versions) {
        return "revision " + versions.stable().getRevision()
                + (versions.isInherited() ? ", inherited from " + versions.ancestor() : "");
    }

    private static String namespace(ConfigKey key) {
        return key.getNamespace().isEmpty() ? "public" : key.getNamespace();
    }

    private static String group(ConfigKey key) {
        return key.getGroup().isEmpty() ? "DEFAULT_GROUP" : key.getGroup();
    }
}
