// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.net.InetAddresses;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ProxyHeaderTest {
    private static final String REQUEST = "PROPFIND / HTTP/1.1\r\n";

    private final List<String> clients = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel(new ProxyHeader(
            InetAddress.getLoopbackAddress(),
            client -> clients.add(InetAddresses.toAddrString(client.getAddress()) + " " + client.getPort())));

    private static String version2(String hex) {
        return "\r\n\r\n\0\r\nQUIT\n" + new String(HexFormat.of().parseHex(hex.replace(" ", "")), ISO_8859_1);
    }

    static Stream<Arguments> valid() {
        return Stream.of(
                arguments("", ""),
                arguments("PROXY UNKNOWN\r\n", ""),
                arguments("PROXY TCP4 127.1.0.7 127.0.0.1 65535 80\r\n", "127.1.0.7 65535"),
                arguments("PROXY TCP6 2001:db8::7 ::1 5 80\r\n", "2001:db8::7 5"),
                arguments(version2("20 00 0000"), ""),
                arguments(version2("20 11 000c 7f010007 7f000001 ffff 0050"), ""),
                arguments(version2("21 11 0010 7f010007 7f000001 ffff 0050 04000100"), "127.1.0.7 65535"),
                arguments(version2("21 21 0024" + "00".repeat(15) + "07" + "00".repeat(16) + "0005 0050"), "::7 5"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("valid")
    void aHeaderIsRemovedEvenIfItArrivesByteByByte(String header, String client) {
        (header + REQUEST)
                .chars()
                .forEach(each -> channel.writeInbound(Unpooled.buffer().writeByte(each)));

        assertThat(String.join(",", clients)).isEqualTo(client);
        assertThat(channel.inboundMessages().stream()
                        .map(bytes -> ((ByteBuf) bytes).toString(ISO_8859_1))
                        .collect(Collectors.joining()))
                .isEqualTo(REQUEST);
        channel.finishAndReleaseAll();
    }

    static Stream<String> malformed() {
        return Stream.of(
                "PROXY \r\n",
                "PROXY TCP4 localhost 127.0.0.1 5 80\r\n",
                "PROXY TCP4 127.1.0.7 127.0.0.1 65536 80\r\n",
                "PROXY " + "x".repeat(200),
                version2("31 11 0000"),
                version2("21 11 0004 7f010007"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("malformed")
    void aMalformedHeaderClosesTheConnection(String header) {
        channel.writeInbound(Unpooled.copiedBuffer(header + REQUEST, ISO_8859_1));

        assertThat(channel.isOpen()).isFalse();
        assertThat(channel.inboundMessages()).isEmpty();
        assertThat(clients).isEmpty();
    }
}
