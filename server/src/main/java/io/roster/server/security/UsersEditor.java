// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Changes the users file: passwords and tokens. Each change replaces the whole file at once, and only if the server can read the
 * new one. The file must belong to this server alone; one that is mounted, as in Kubernetes, is not changed. Thread: any.
 *
 * @param thread may wait for the disk; runs one task at a time
 * @param reload reads the file again
 */
record UsersEditor(Path file, Executor thread, LoginService logins, FileWatcher.Reload reload) {

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    private static final String NAME = "name";
    private static final String TOKENS = "tokens";

    /** Changes the password of a user. All login tokens of the user end. */
    CompletableFuture<Void> setPassword(String user, String password) {
        return edit(users -> {
            String hash = hash(password);
            for (JsonNode entry : users.withArray("users")) {
                if (entry.path(NAME).asText().equals(user)) {
                    ((ObjectNode) entry).put("password", hash);
                }
            }
        });
    }

    /** The hash of a new password; INVALID_ARGUMENT if it is too short or too long. */
    static String hash(String password) {
        try {
            return Passwords.hash(password);
        } catch (IllegalArgumentException unusable) {
            throw RegistryException.invalid(
                    "password", "unusable", ErrorText.RANGE.of(1, ErrorText.BYTES.of(Passwords.MAX_BYTES)));
        }
    }

    /** Adds a token and returns it. Fails with INVALID_ARGUMENT if the name or a grant cannot be used. */
    CompletableFuture<ApiToken> createToken(String name, List<Grant> grants) {
        ApiToken token = ApiToken.random();
        return edit(users -> {
                    ObjectNode entry = users.withArray(TOKENS).addObject();
                    entry.put(NAME, name).put("sha256", token.sha256());
                    ArrayNode granted = entry.putArray("grants");
                    for (Grant grant : grants) {
                        ObjectNode each = granted.addObject();
                        each.put("role", grant.role().name().toLowerCase(Locale.ROOT))
                                .put("namespace", grant.namespace());
                        if (grant.scope() == Grant.Scope.CONFIGS) {
                            each.put("config", grant.prefix().isEmpty() ? "*" : grant.prefix());
                        } else if (!grant.prefix().isEmpty()) {
                            each.put("service", grant.prefix());
                        }
                    }
                })
                .thenApply(done -> token);
    }

    /** Removes a token. Fails with NOT_FOUND if there is none with this name. */
    CompletableFuture<Void> deleteToken(String name) {
        return edit(users -> {
            boolean isFound = false;
            for (Iterator<JsonNode> tokens = users.withArray(TOKENS).iterator(); tokens.hasNext(); ) {
                if (tokens.next().path(NAME).asText().equals(name)) {
                    tokens.remove();
                    isFound = true;
                }
            }
            if (!isFound) {
                throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(ErrorText.TOKEN.of(name)));
            }
        });
    }

    private CompletableFuture<Void> edit(Consumer<ObjectNode> change) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        replace(change);
                    } catch (JsonProcessingException malformed) {
                        // Its message may quote the file, and so a password that stands in the place of its hash.
                        throw RegistryException.precondition("the users file is not valid JSON at the moment");
                    } catch (UnusableFileException unusable) {
                        throw RegistryException.invalid("entry", "unusable", String.valueOf(unusable.getMessage()));
                    } catch (IOException failure) {
                        throw RegistryException.precondition(
                                ErrorText.USERS_FILE_UNWRITABLE.of(PrivateFiles.problem(failure)));
                    }
                },
                thread);
    }

    private void replace(Consumer<ObjectNode> change) throws IOException {
        if (Files.isSymbolicLink(file)) {
            throw new IOException("it is a link, so another program manages it");
        }
        ObjectNode users = (ObjectNode) JSON.readTree(file.toFile());
        change.accept(users);
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        try {
            PrivateFiles.write(
                    next, JSON.writeValueAsBytes(users), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            new UsersFile(next).read();
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(next);
        }
        reload.read();
    }
}
