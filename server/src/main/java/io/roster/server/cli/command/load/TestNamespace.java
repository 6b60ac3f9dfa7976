// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.GetNamespaceUseRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The namespace of one load test. Its ID and its description mark it as such. Used by one thread. */
final class TestNamespace {

    private static final String PREFIX = "load-test-";

    /** Later releases must recognize it too. */
    private static final String MARK = "Created by roster load-test, which deletes it again.";

    /** Longer than the default time for which a server keeps the instances of lost clients. */
    private static final long DELETE_TIMEOUT_MS = 75_000;

    private static final long RETRY_MS = 500;

    private final Connection server;
    private final String id =
            PREFIX + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());

    private TestNamespace(Connection server) {
        this.server = server;
    }

    static TestNamespace create(Connection server) {
        TestNamespace created = new TestNamespace(server);
        server.operator()
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId(created.id).setDescription(MARK))
                        .setCreateOnly(true)
                        .build());
        return created;
    }

    /** Deletes the namespaces of killed runs, unless they have clients or data. Returns their IDs. */
    static List<String> deleteLeftovers(Connection server) {
        List<String> deleted = new ArrayList<>();
        for (Namespace each : server.operator()
                .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                .getNamespacesList()) {
            String id = each.getId();
            if (id.startsWith(PREFIX)
                    && each.getDescription().equals(MARK)
                    && isUnused(server, id)
                    && delete(server, id).isOk()) {
                deleted.add(id);
            }
        }
        return deleted;
    }

    /** A member that does not respond may have clients. */
    private static boolean isUnused(Connection server, String id) {
        return server.operator()
                .getNamespaceUse(GetNamespaceUseRequest.newBuilder().setId(id).build())
                .equals(NamespaceUse.getDefaultInstance());
    }

    /** The server rejects this while the namespace has services, configurations or children. */
    private static Status delete(Connection server, String id) {
        try {
            server.operator()
                    .deleteNamespace(
                            DeleteNamespaceRequest.newBuilder().setId(id).build());
            return Status.OK;
        } catch (StatusRuntimeException rejected) {
            return rejected.getStatus();
        }
    }

    String id() {
        return id;
    }

    /**
     * Deletes the namespace once its instances have gone.
     *
     * @param members other servers to try, because the load may have ended the first one
     * @throws CommandException if it is still there
     */
    void delete(List<ServerAddress> members) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DELETE_TIMEOUT_MS);
        Iterator<ServerAddress> others = Iterators.cycle(members);
        Status result = delete(server, id);
        while (!result.isOk() && result.getCode() != Status.Code.NOT_FOUND) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new CommandException("the namespace " + id + " could not be deleted (" + result.getDescription()
                        + "). The next load test deletes it, or run roster namespace delete " + id);
            }
            Uninterruptibles.sleepUninterruptibly(RETRY_MS, TimeUnit.MILLISECONDS);
            try (Connection other = server.to(others.next())) {
                result = delete(other, id);
            } catch (IOException unreachable) {
                result = Status.UNAVAILABLE.withDescription(unreachable.getMessage());
            }
        }
    }
}
