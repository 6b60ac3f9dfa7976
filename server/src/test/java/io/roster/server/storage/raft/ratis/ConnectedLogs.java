// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The durable logs of several servers in one process. The test can disconnect servers and change calls. Thread: any.
 */
final class ConnectedLogs implements AutoCloseable {

    private static final int ATTEMPTS = 10;

    /** What happens to the calls between connected servers. */
    @FunctionalInterface
    interface Network {

        /**
         * Carries a call.
         *
         * @param deliver lets the called server answer
         */
        CompletableFuture<LogAnswer> carry(
                Member from, Member to, LogCall call, Function<LogCall, CompletableFuture<LogAnswer>> deliver);
    }

    private static final Network UNDISTURBED = (from, to, call, deliver) -> deliver.apply(call);

    /** One server. */
    final class Member implements LogPeers {

        private final String name;
        private final Path directory;
        private volatile Commands commands = new Commands();
        private volatile @Nullable Handler handler;
        private volatile @Nullable RatisLog log;

        Member(String name, Path directory) {
            this.name = name;
            this.directory = directory;
        }

        void open() throws IOException {
            commands = new Commands();
            log = RatisLog.open(directory, commands, this);
        }

        boolean isOpen() {
            return log != null;
        }

        /** Closes the log and opens it again, as a server does if it cannot be used. */
        void reopen() {
            try {
                closeLog();
                openPatiently(this);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        /** Opens the log as a server does that is not in a cluster. */
        void openAlone() throws IOException {
            commands = new Commands();
            log = RatisLog.open(directory, commands);
        }

        Path directory() {
            return directory;
        }

        CompletableFuture<Void> append(String command) {
            return log().append(command.getBytes(StandardCharsets.UTF_8));
        }

        RatisLog log() {
            return Objects.requireNonNull(log);
        }

        Commands commands() {
            return commands;
        }

        /** The commands that have taken effect on this server. */
        List<String> applied() {
            return commands.all();
        }

        /** This server finds the port of another one closed. */
        void isRefusedBy(Member other) {
            Objects.requireNonNull(handler).onRefused(other.name);
        }

        void closeLog() throws IOException {
            if (log != null) {
                log.close();
                log = null;
            }
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public List<String> others() {
            return members.stream()
                    .map(Member::self)
                    .filter(other -> !other.equals(name) && !retired.contains(other))
                    .toList();
        }

        @Override
        public int size() {
            return others().size() + 1;
        }

        @Override
        public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
            Member to = member(member);
            Handler called = to.handler;
            if (called == null || disconnected.contains(name) || disconnected.contains(member)) {
                failedCalls.incrementAndGet();
                return CompletableFuture.failedFuture(new IOException(member + " is not connected"));
            }
            // A server that is closed meanwhile never answers.
            return network.carry(this, to, call, called::answer).copy().orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public void answerWith(@Nullable Handler next) {
            handler = next;
        }
    }

    private final List<Member> members = new ArrayList<>();
    private final Set<String> disconnected = ConcurrentHashMap.newKeySet();
    private final Set<String> retired = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failedCalls = new AtomicInteger();
    private volatile Network network = UNDISTURBED;

    ConnectedLogs(Path folder, int size) {
        for (int i = 1; i <= size; i++) {
            members.add(new Member("server-" + i + ":1", folder.resolve("server-" + i)));
        }
    }

    private Member member(String name) {
        return members.stream()
                .filter(member -> member.self().equals(name))
                .findFirst()
                .orElseThrow();
    }

    List<Member> members() {
        return members;
    }

    /** The Raft leader. All logs must be open. */
    Member leader() {
        return members.stream()
                .filter(each -> each.log().view().leader().equals(each.self()))
                .findAny()
                .orElseThrow();
    }

    /** Appends a command until it is accepted: there may be no leader yet. */
    static void append(Member member, String command) throws InterruptedException {
        while (true) {
            try {
                member.append(command).get(60, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException notWritten) {
                assertThat(notWritten.getCause()).isInstanceOf(IOException.class);
            } catch (TimeoutException late) {
                throw new AssertionError("no answer to " + command, late);
            }
        }
    }

    /** Asks for the leadership until a member has it: an election may be under way. */
    static void lead(Member member) {
        eventually(() -> member.log()
                        .transferLead(member.self())
                        .handle((done, failure) -> failure == null)
                        .join()
                && member.log().view().leader().equals(member.self()));
    }

    /** On a busy machine, the others may not be ready at the first attempt. A server tries it again, too. */
    static void openPatiently(Member member) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                member.open();
                return;
            } catch (CommandLog.UnreachableException notYet) {
                if (attempt == ATTEMPTS) {
                    throw notYet;
                }
            }
        }
    }

    /** Opens the logs of all members at the same time, as a cluster does. */
    void openAll() {
        open(members);
    }

    /** Opens the logs of some members at the same time. */
    static void open(List<Member> together) {
        List<CompletableFuture<Void>> opened = together.stream()
                .map(member -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                openPatiently(member);
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        // The common pool may have only one thread.
                        task -> new Thread(task, member.self()).start()))
                .toList();
        opened.forEach(CompletableFuture::join);
    }

    /** How many calls have failed at once, because the called server was disconnected or closed. */
    int failedCalls() {
        return failedCalls.get();
    }

    /** From now on, calls go over this network. */
    void use(Network next) {
        network = next;
    }

    void disconnect(Member member) {
        disconnected.add(member.self());
    }

    /** A server leaves the cluster: the others have a list of members without it. */
    void retire(Member member) {
        retired.add(member.self());
    }

    void addAgain(Member member) {
        retired.remove(member.self());
    }

    /** Ends all disturbances. */
    void reconnect() {
        disconnected.clear();
        network = UNDISTURBED;
    }

    @Override
    public void close() throws IOException {
        for (Member member : members) {
            member.closeLog();
        }
    }
}
