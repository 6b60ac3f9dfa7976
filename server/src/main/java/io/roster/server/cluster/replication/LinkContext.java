// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.PolledServices;
import io.roster.server.security.AccessControl;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the links of a server have in common.
 *
 * @param config the configuration of this server
 * @param identity the name, epoch and version of this server; each call adds its part
 * @param loop runs all links
 * @param routes finds a way to a member through other ones
 * @param access accepts the login tokens of the members
 * @param connected the members to which this server is connected
 * @param refusals learns of each member whose port refuses a connection
 */
record LinkContext(
        ClusterConfig config,
        FollowRequest identity,
        EventLoop loop,
        Registry registry,
        ClientManager clients,
        PolledServices polled,
        Function<String, @Nullable Route> routes,
        AccessControl access,
        Supplier<String> usersDigest,
        SubscriberQuestions questions,
        Supplier<List<String>> connected,
        Consumer<String> refusals) {}
