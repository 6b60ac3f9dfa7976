// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Bytes;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.ErrorText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps out of the Raft log what would break clients or disclose a secret: values that cannot be decrypted where they
 * are stored or that make a content too long, plain text that was read and is published again, and its MD5. Callers are authorized already. Thread: any.
 */
public final class SecretChecks {

    private static final Logger log = LoggerFactory.getLogger(SecretChecks.class);

    private static final byte[] PREFIX = SealedValues.PREFIX.getBytes(UTF_8);

    /** The contents that wait are in memory, so their bytes have a bound too. */
    private static final Purpose CHECKS = new Purpose("secret-checks", "contents that wait for a check", 1, 1_000);

    private static final int MAX_WAITING_BYTES = 2 * ConfigRules.MAX_CONTENT_BYTES;

    private final ConfigStore store;
    private final ContentReads contentReads;
    private final ConfigDelivery delivery;
    private final KeysOfMembers keysOfMembers;
    private final Lane lane;
    private final Budget waitingBytes =
            new Budget("bytes that wait for a check", MAX_WAITING_BYTES, Budget.MOST, "try again later");

    public SecretChecks(
            ConfigStore store,
            ContentReads contentReads,
            ConfigDelivery delivery,
            KeysOfMembers keysOfMembers,
            Workers workers) {
        this.store = store;
        this.contentReads = contentReads;
        this.delivery = delivery;
        this.keysOfMembers = keysOfMembers;
        this.lane = workers.open(CHECKS);
    }

    /** Whether a content has anything that begins like a sealed value. */
    public static boolean hasSealedValue(byte[] content) {
        return Bytes.indexOf(content, PREFIX) >= 0
                || (Bytes.contains(content, (byte) '\\') && SealedValues.occurIn(new String(content, ISO_8859_1)));
    }

    /** Whether a version has sealed values. True if it cannot be read or decrypted. Not for an event loop. */
    public boolean needsKeys(ConfigKey key, ConfigVersion version) {
        try {
            return !checkStored(key, version).isEmpty();
        } catch (RegistryException unreadable) {
            return true;
        }
    }

    /** Rejects the promotion of a version that cannot be decrypted any more. Not for an event loop. */
    public void checkReadable(ConfigKey key, ConfigVersion version) {
        awaitMembers(checkStored(key, version));
    }

    /** Rejects a new content that this server or a responding member cannot deliver. Not for an event loop. */
    public void checkReadable(ConfigKey key, ConfigAttributes attributes, byte[] content) {
        awaitMembers(Work.run(() -> checkNew(key, attributes, content)));
    }

    private void awaitMembers(Set<String> keyIds) {
        try {
            checkMembers(keyIds).join();
        } catch (CompletionException failure) {
            throw Futures.cause(failure) instanceof RegistryException rejection ? rejection : failure;
        }
    }

    /** Completes with the command to execute, or fails with the rejection. Completes at once if no secret is involved. */
    CompletableFuture<ConfigCommand> check(Caller caller, ConfigCommand command) {
        if (!needsCheck(caller, command)) {
            return CompletableFuture.completedFuture(command);
        }
        int bytes = contents(command).mapToInt(content -> content.length).sum();
        Budget.Reservation held = waitingBytes.reservation(caller.budgetName());
        try {
            held.add(bytes);
        } catch (RegistryException full) {
            return CompletableFuture.failedFuture(full);
        }
        Set<String> keyIds = new TreeSet<>();
        return lane.submit(caller.budgetName(), () -> Work.run(() -> checkNow(caller, command, keyIds)))
                .thenCompose(checked -> checkMembers(keyIds).thenApply(passed -> checked))
                .whenComplete((checked, failure) -> held.end());
    }

    private boolean needsCheck(Caller caller, ConfigCommand command) {
        boolean namesStoredContent = command instanceof ConfigCommand.Rollback
                || (command instanceof ConfigCommand.Publish publish
                        && publish.condition().md5() != null);
        return (namesStoredContent && !delivery.keys().isEmpty())
                || !delivery.secretGrants(caller).isEmpty()
                || contents(command).anyMatch(SecretChecks::hasSealedValue);
    }

    private static Stream<byte[]> contents(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream().flatMap(SecretChecks::contents);
        } else if (command instanceof ConfigCommand.StartRollout start) {
            return Stream.of(start.content());
        }
        return command instanceof ConfigCommand.Publish publish ? Stream.of(publish.content()) : Stream.empty();
    }

    private CompletableFuture<?> checkMembers(Set<String> keyIds) {
        return keyIds.isEmpty() ? CompletableFuture.completedFuture(true) : keysOfMembers.checkOthersHave(keyIds);
    }

    /** @param keyIds collects the keys that the contents need */
    private ConfigCommand checkNow(Caller caller, ConfigCommand command, Set<String> keyIds) {
        if (command instanceof ConfigCommand.Batch batch) {
            batch.commands().forEach(each -> Work.execute(() -> checkNow(caller, each, keyIds)));
        } else if (command instanceof ConfigCommand.Publish publish) {
            return checkPublish(caller, publish, keyIds);
        } else if (command instanceof ConfigCommand.StartRollout start) {
            keyIds.addAll(checkNew(
                    start.key(),
                    store.configs().stableAttributes(start.key()).with(start.attributes()),
                    start.content()));
            checkStaysSealed(caller, start.key(), start.content());
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            ConfigEntry entry = store.configs().find(rollback.key());
            ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
            if (former != null && !former.isRemoval()) {
                keyIds.addAll(checkStored(rollback.key(), former));
            }
        }
        return command;
    }

    private ConfigCommand checkPublish(Caller caller, ConfigCommand.Publish publish, Set<String> keyIds) {
        ConfigKey key = publish.key();
        ConfigEntry entry = store.configs().find(key);
        ConfigVersion replaced = entry == null
                ? null
                : Iterables.find(entry.inForce(), each -> each.gray().equals(publish.gray()), null);
        ConfigAttributes before = replaced == null ? ConfigAttributes.NONE : replaced.attributes();
        keyIds.addAll(checkNew(key, before.with(publish.attributes()), publish.content()));
        checkStaysSealed(caller, key, publish.content());
        String md5 = publish.condition().md5();
        String stored = replaced == null ? "" : replaced.digest().md5Text();
        if (md5 == null || md5.equals(stored)) {
            return publish;
        }
        boolean isOfPlainText = replaced != null
                && delivery.decryptsFor(caller, entry)
                && md5.equals(delivery.decrypted().read(key, replaced).md5());
        var condition = new ConfigCommand.Condition(
                publish.condition().revision(), isOfPlainText ? stored : ConfigDelivery.UNKNOWN_MD5);
        return new ConfigCommand.Publish(
                key,
                publish.gray(),
                publish.rule(),
                publish.content(),
                publish.attributes(),
                condition,
                publish.change());
    }

    /** Returns the IDs of the keys that the content needs. */
    private Set<String> checkNew(ConfigKey key, ConfigAttributes attributes, byte[] content) {
        SecretKeys.Delivered delivered = measure(key, attributes, content);
        if (delivered.bytes() > ConfigRules.MAX_CONTENT_BYTES && delivered.bytes() > longestInForce(key)) {
            throw RegistryException.invalidText(
                    "", ErrorText.TOO_LARGE_DECRYPTED.of(key, ConfigRules.MAX_CONTENT_BYTES));
        }
        return delivered.keyIds();
    }

    /** Returns the IDs of the keys that the version needs. */
    private Set<String> checkStored(ConfigKey key, ConfigVersion version) {
        byte[] content = contentReads.read(version);
        return Work.runOnStored(() -> measure(key, version.attributes(), content))
                .keyIds();
    }

    /** Stored content may exceed the limit of the decrypted form. It can be edited and resealed, but not grow. */
    private long longestInForce(ConfigKey key) {
        ConfigEntry entry = store.configs().find(key);
        long longest = 0;
        for (ConfigVersion version : entry == null ? List.<ConfigVersion>of() : entry.inForce()) {
            try {
                byte[] content = contentReads.read(version);
                longest = Math.max(
                        longest,
                        Work.runOnStored(() -> measure(key, version.attributes(), content))
                                .bytes());
            } catch (RegistryException unreadable) {
                log.debug("revision {} of {} reaches no client: {}", version.revision(), key, unreadable.text());
            }
        }
        return longest;
    }

    private SecretKeys.Delivered measure(ConfigKey key, ConfigAttributes attributes, byte[] content) {
        try {
            return hasSealedValue(content)
                    ? delivery.keys().measure(key, attributes.type(), content)
                    : new SecretKeys.Delivered(content.length, Set.of());
        } catch (RegistryException failure) {
            throw RegistryException.invalidText("", failure.text());
        }
    }

    /** Compares only with what the caller may decrypt: for anyone else, a rejection would confirm a guess. */
    private void checkStaysSealed(Caller caller, ConfigKey key, byte[] content) {
        for (String namespace : store.configs().lineage().withAncestors(key.namespace())) {
            ConfigEntry entry = store.configs().find(key.in(namespace));
            if (entry != null
                    && delivery.decryptsFor(caller, entry)
                    && Work.runOnStored(() ->
                            new PlainTextChecker(contentReads, delivery.keys(), entry, content).revealsSecret())) {
                throw RegistryException.invalidText(
                        "",
                        "configuration " + key
                                + " would have plain text in place of a sealed value. Edit the stored content instead of"
                                + " the decrypted one, for example with roster config edit");
            }
            if (entry != null && entry.current() != null) {
                return;
            }
        }
    }
}
