// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Hashes the passwords that callers set, in the queue of the logins. Every change counts towards a rate limit, because a
 * valid one can be repeated. The futures fail with INVALID_ARGUMENT or RESOURCE_EXHAUSTED. Thread: any; does not block.
 */
final class NewPasswords {

    private static final int CHANGES_OF_USER = 5;
    private static final int USER_REFILL_MS = 6_000;

    /** Of all operators together. It leaves room for a script that creates the users of a company. */
    private static final int CHANGES_OF_OPERATORS = 1_000;

    private static final int OPERATOR_REFILL_MS = 100;
    private static final int MAX_USERS = 10_000;

    /** Two lanes, so that users cannot keep an operator from resetting a password. */
    private static final String USERS = "users";

    private static final String OPERATORS = "operators";

    private final PasswordChecks<?> queue;
    private final LoginLimiter ofUsers;
    private final LoginLimiter ofOperators;

    /**
     * @param nowMs a monotonic clock
     */
    NewPasswords(PasswordChecks<?> queue, LongSupplier nowMs) {
        this.queue = queue;
        this.ofUsers = new LoginLimiter(CHANGES_OF_USER, USER_REFILL_MS, MAX_USERS, nowMs);
        this.ofOperators = new LoginLimiter(CHANGES_OF_OPERATORS, OPERATOR_REFILL_MS, 1, nowMs);
    }

    /** Hashes the password that a user has chosen. */
    CompletableFuture<String> hashOwn(String user, String password) {
        return isUsable(password) ? hash(USERS, ofUsers.take(user), password) : unusable("new_password", password);
    }

    /** Hashes a password that an operator gives to a user. */
    CompletableFuture<String> hashAssigned(String password) {
        return isUsable(password)
                ? hash(OPERATORS, ofOperators.take(OPERATORS), password)
                : unusable("password", password);
    }

    private static boolean isUsable(String password) {
        return !password.isEmpty() && !Passwords.isTooLong(password);
    }

    private CompletableFuture<String> hash(String lane, long waitMs, String password) {
        return waitMs == 0
                ? queue.hash(lane, password)
                : CompletableFuture.failedFuture(PasswordChecks.tooMany("too many password changes", waitMs));
    }

    private static CompletableFuture<String> unusable(String field, String password) {
        return CompletableFuture.failedFuture(RegistryException.invalid(
                field,
                ErrorText.BYTES.of(password.getBytes(StandardCharsets.UTF_8).length),
                ErrorText.RANGE.of(1, ErrorText.BYTES.of(Passwords.MAX_BYTES))));
    }
}
