// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.CiphertextPolicy;
import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.client.internal.subscription.WrappedListener;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener that keeps the last value that its parser has accepted. Its mailbox serializes the calls that write the
 * value; any thread may read it.
 */
public final class ConfigBinding<T> extends WrappedListener<Function<String, ? extends T>>
        implements AcknowledgingConfigListener {
    private static final Logger log = LoggerFactory.getLogger(ConfigBinding.class);

    private final ConfigName name;
    private final @Nullable T defaultValue;
    private final CiphertextPolicy ciphertext;
    private final CompletableFuture<@Nullable RosterException> firstFailure = new CompletableFuture<>();
    private volatile @Nullable T value;

    /** Creates a binding. Without a default value, the configuration must exist. */
    public ConfigBinding(
            ConfigName name,
            Function<String, ? extends T> parser,
            @Nullable T defaultValue,
            CiphertextPolicy ciphertext) {
        super(Objects.requireNonNull(parser, "parser"));
        this.name = name;
        this.defaultValue = defaultValue;
        this.ciphertext = ciphertext;
    }

    public ConfigName name() {
        return name;
    }

    /** Only after the first version was accepted. */
    public T value() {
        return Objects.requireNonNull(value);
    }

    String operation() {
        return "bind the configuration " + name;
    }

    /** Completes with the reason why the first version is unusable, or with null. That version is reported before. */
    CompletableFuture<@Nullable RosterException> firstFailure() {
        return firstFailure;
    }

    @Override
    public void onChange(Optional<Config> config, Acknowledgement acknowledgement) {
        if (config.isEmpty()) {
            onAbsent(acknowledgement);
        } else if (acknowledgement.lacksSecretsGrant() && ciphertext != CiphertextPolicy.IGNORE) {
            acknowledgement.rejected(SecretsGrant.REJECTION.error());
            keepOrFail(SecretsGrant.denial(operation()));
        } else {
            parse(config.get(), acknowledgement);
        }
    }

    private void onAbsent(Acknowledgement acknowledgement) {
        if (defaultValue != null) {
            accept(defaultValue, acknowledgement);
            return;
        }
        if (value != null) {
            acknowledgement.rejected("the application needs this configuration, and keeps its last value");
        }
        keepOrFail(new RosterException(RosterException.Code.NOT_FOUND, operation() + ": it does not exist"));
    }

    @SuppressWarnings("CatchThrowable") // Deeply nested content can overflow the stack of a parser.
    private void parse(Config config, Acknowledgement acknowledgement) {
        T parsed;
        try {
            parsed = Objects.requireNonNull(listener().apply(config.content()), "the parser has returned null");
        } catch (Throwable failure) {
            acknowledgement.rejected(failure.toString());
            Throwable shown = acknowledgement.holdsSecrets() ? ConfigReceiver.withoutMessages(failure) : failure;
            keepOrFail(new RosterException(
                    RosterException.Code.FAILED_PRECONDITION,
                    operation() + ": the parser has rejected revision " + config.revision() + ": " + shown,
                    null,
                    shown));
            return;
        }
        accept(parsed, acknowledgement);
    }

    private void accept(T next, Acknowledgement acknowledgement) {
        value = next;
        acknowledgement.applied();
        firstFailure.complete(null);
    }

    private void keepOrFail(RosterException failure) {
        if (value == null) {
            firstFailure.complete(failure);
        } else {
            log.warn("{}; the application keeps the last value", failure.getMessage(), failure.getCause());
        }
    }
}
