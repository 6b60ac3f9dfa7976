// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Grant;
import io.roster.server.text.ErrorText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Changes the users file of a standalone server: passwords and tokens. Each change replaces the whole file at once, and
 * only if the server can read the new one. The file must belong to this server alone; one that is mounted, as in
 * Kubernetes, is not changed. The changes run on a lane, one at a time. Thread: any.
 */
public final class UsersEditor implements AutoCloseable {

    /** One at a time, because each change replaces the whole file. */
    private static final Purpose CHANGES = new Purpose("users-file", "changes of the users file", 1, 100);

    private static final long CLOSE_MS = 2_000;

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    private static final String NAME = "name";
    private static final String TOKENS = "tokens";

    private final Path file;
    private final FileWatcher.Reload read;
    private final Lane lane;

    /** Keeps an older content from replacing a newer one. Fair, so that a reload never waits for a series of changes. */
    private final Lock reading = new ReentrantLock(true);

    /**
     * @param read puts the file in force
     */
    public UsersEditor(Path file, FileWatcher.Reload read, Workers workers) {
        this.file = file;
        this.read = read;
        this.lane = workers.open(CHANGES);
    }

    Path path() {
        return file;
    }

    /** Puts the present content of the file in force. Waits for the disk. */
    public void reload() throws IOException {
        reading.lock();
        try {
            read.read();
        } finally {
            reading.unlock();
        }
    }

    /** Completes the changes that were accepted. */
    @Override
    public void close() {
        lane.finish(CLOSE_MS);
    }

    /** Changes the password of a user, if the file still has the former one. All login tokens of the user end. */
    CompletableFuture<Void> replaceHash(String user, String former, String next) {
        return edit(users -> {
            for (JsonNode entry : users.withArray("users")) {
                if (entry.path(NAME).asText().strip().equals(user)
                        && entry.path("password").asText().contains(former)) {
                    ((ObjectNode) entry).put("password", next);
                    return;
                }
            }
            throw changedMeanwhile(user);
        });
    }

    static RegistryException changedMeanwhile(String user) {
        return RegistryException.precondition(
                "the password was not set: the account " + user + " has changed meanwhile; log in again");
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
        return lane.submit(() -> {
            try {
                replace(change);
                return null;
            } catch (JsonProcessingException malformed) {
                // Its message may quote the file, and so a password that stands in the place of its hash.
                throw RegistryException.precondition("the users file is not valid JSON at the moment");
            } catch (UnusableFileException unusable) {
                throw RegistryException.invalid("entry", "unusable", String.valueOf(unusable.getMessage()));
            } catch (IOException failure) {
                throw RegistryException.precondition(ErrorText.USERS_FILE_UNWRITABLE.of(PrivateFiles.problem(failure)));
            }
        });
    }

    private void replace(Consumer<ObjectNode> change) throws IOException {
        if (Files.isSymbolicLink(file)) {
            throw new IOException("it is a symbolic link, so another tool probably manages it");
        }
        FileWatcher.FileStates before = FileWatcher.FileStates.of(List.of(file));
        ObjectNode users = (ObjectNode) JSON.readTree(new UsersFile(file).json());
        change.accept(users);
        AtomicFiles.replace(file, draft -> {
            PrivateFiles.write(
                    draft, JSON.writeValueAsBytes(users), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            new UsersFile(draft).read();
            // An operator may have just removed a credential, which this copy would bring back.
            if (!before.equals(FileWatcher.FileStates.of(List.of(file)))) {
                throw RegistryException.aborted("nothing was changed: the users file was edited meanwhile; try again");
            }
        });
        reload();
    }
}
