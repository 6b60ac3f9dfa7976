// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.outcome.RegistryException;
import io.roster.server.shared.HostResolver;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Text;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a source is, and who the migration is there.
 *
 * @param text as the operator has written it
 * @param servers main ports; each connection uses the first one that answers
 * @param path empty, or {@code /} and a path
 * @param password a token if there is no user
 * @param checkedProduct what the check has found there; empty until then
 */
public record SourceAddress(
        String text,
        String scheme,
        List<HostAndPort> servers,
        String path,
        Map<String, String> options,
        String user,
        String password,
        CheckedNetworks networks,
        String checkedProduct) {
    /** The longest answer of a source. */
    public static final int MAX_BYTES = 64 << 20;

    /** How long a source may take for one answer. */
    public static final int TIMEOUT_MS = 10_000;

    private static final int MAX_LENGTH = 512;
    private static final String SERVER = "(?:[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::\\d{1,5})?";
    private static final String OPTION = "(?:tls=true|grpc=\\d{1,5}|api=[123])";
    private static final Pattern FORM =
            Pattern.compile("([a-z]+)://(%1$s(?:,%1$s)*)(/[\\w/.-]*)?(?:\\?(%2$s(?:&%2$s)*))?"
                    .replace("%1$s", SERVER)
                    .replace("%2$s", OPTION));

    /** Throws INVALID_ARGUMENT unless the address has the form, and one of the schemes. */
    public static SourceAddress of(CheckSourceRequest request, Set<String> schemes, CheckedNetworks networks) {
        String text = request.getSource().strip();
        Matcher parts = FORM.matcher(text.length() > MAX_LENGTH ? "" : text);
        RegistryException wrong = malformed(
                "source",
                schemes.stream().sorted().map(each -> each + "://HOST:PORT").collect(Collectors.joining(" or "))
                        + ", without user or password");
        if (!parts.matches() || !schemes.contains(parts.group(1))) {
            throw wrong;
        }
        if (request.getUser().length() > MAX_LENGTH || request.getPassword().length() > 8 * MAX_LENGTH) {
            throw RegistryException.invalid(
                    "user",
                    request.getUser(),
                    "at most " + MAX_LENGTH + " characters, and a password of at most " + 8 * MAX_LENGTH);
        }
        if (request.getUser().isEmpty() && !request.getPassword().matches("[!-~]*")) {
            throw RegistryException.invalid("user", "", "the user of the password");
        }
        try {
            Map<String, String> options = parts.group(4) == null
                    ? Map.of()
                    : Splitter.on('&').withKeyValueSeparator('=').split(parts.group(4));
            if (Integer.parseInt(options.getOrDefault("grpc", "0")) > 65_535) {
                throw wrong;
            }
            return new SourceAddress(
                    text,
                    parts.group(1),
                    Splitter.on(',')
                            .splitToStream(parts.group(2))
                            .map(SourceAddress::server)
                            .toList(),
                    Objects.requireNonNullElse(parts.group(3), ""),
                    options,
                    request.getUser(),
                    request.getPassword(),
                    networks,
                    "");
        } catch (IllegalArgumentException malformed) {
            throw wrong;
        }
    }

    /** The error does not repeat the address: any part of a malformed one may be a password. */
    public static RegistryException malformed(String field, String expected) {
        return RegistryException.invalidText(field, field + ": malformed address (expected: " + expected + ")");
    }

    private static HostAndPort server(String text) {
        Endpoint server = Endpoint.parse(text);
        if (server == null) {
            throw new IllegalArgumentException(text);
        }
        return HostAndPort.fromParts(server.host(), server.portOr(8848));
    }

    SourceAddress withCheckedProduct(String product) {
        return new SourceAddress(text, scheme, servers, path, options, user, password, networks, product);
    }

    /** The mark of the copies of its instances. */
    public String origin() {
        return scheme + "://" + servers.get(0);
    }

    public boolean isEncrypted() {
        return options.containsKey("tls");
    }

    /** The address of a server; FAILED_PRECONDITION if this server must not connect to it. */
    public InetAddress resolve(HostAndPort server) throws IOException {
        try {
            InetAddress[] all =
                    networks.allows(server.getHost()) ? InetAddress.getAllByName(server.getHost()) : new InetAddress[0];
            if (all.length == 0 || !Stream.of(all).allMatch(networks::allows)) {
                throw RegistryException.precondition("this server must not connect to " + server.getHost()
                        + ". Add its address to --checked-networks");
            }
            return all[0];
        } catch (UnknownHostException unknown) {
            throw new IOException("unknown host " + server.getHost(), unknown);
        }
    }

    /** A gRPC connection to a port of a server. */
    public ManagedChannel connect(HostAndPort server, int port) throws IOException {
        NettyChannelBuilder channel = HostResolver.channelTo(new InetSocketAddress(resolve(server), port))
                .overrideAuthority(Text.address(server.getHost(), port))
                // It differs in each call, so it would fill a header table of any size that the source announces.
                .neverIndexMetadataKey(Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER))
                .maxInboundMessageSize(MAX_BYTES);
        return (isEncrypted() ? channel.useTransportSecurity() : channel.usePlaintext()).build();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return text;
    }
}
