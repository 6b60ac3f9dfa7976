// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.roster.server.fuzz.FuzzTarget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The packets in which a PROXY header arrives do not matter, and exactly the bytes after it are passed on. */
public final class ProxyTarget implements FuzzTarget {

    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";

    private record Result(List<InetSocketAddress> clients, boolean isOpen, String passedOn) {}

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        "PROXY UNKNOWN\r\n",
                        "PROXY TCP4 127.1.0.7 127.0.0.1 65535 80\r\n",
                        "PROXY TCP6 ::ffff:127.0.0.7 ::1 5 80\r\n",
                        version2("20000000"),
                        version2("211100107f0100077f000001ffff005004000100"),
                        version2("21210024" + "00".repeat(15) + "01" + "00".repeat(16) + "00050050"))
                .map(header -> (header + "GET /").getBytes(ISO_8859_1))
                .toList();
    }

    private static String version2(String hex) {
        return V2 + new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    }

    @Override
    public void check(byte[] input) {
        Result whole = read(input, Math.max(1, input.length));
        assertThat(read(input, 1)).isEqualTo(whole);
        String sent = new String(input, ISO_8859_1);
        if (!whole.isOpen()) {
            assertThat(whole).isEqualTo(new Result(List.of(), false, ""));
        } else if (!whole.passedOn().isEmpty()) {
            assertThat(whole.passedOn()).isEqualTo(sent.substring(headerLength(sent)));
        }
        assertThat(whole.clients()).hasSizeLessThan(2).noneMatch(InetSocketAddress::isUnresolved);
    }

    private static int headerLength(String sent) {
        if (sent.startsWith(V2)) {
            return 16 + (sent.charAt(14) << 8 | sent.charAt(15));
        }
        return sent.startsWith("PROXY ") ? sent.indexOf("\r\n") + 2 : 0;
    }

    private static Result read(byte[] input, int packetBytes) {
        List<InetSocketAddress> clients = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(new ProxyHeader(InetAddress.getLoopbackAddress(), clients::add));
        for (int at = 0; at < input.length && channel.isOpen(); at += packetBytes) {
            channel.writeInbound(Unpooled.copiedBuffer(input, at, packetBytes));
        }
        StringBuilder passedOn = new StringBuilder();
        channel.inboundMessages().forEach(bytes -> passedOn.append(((ByteBuf) bytes).toString(ISO_8859_1)));
        Result result = new Result(clients, channel.isOpen(), passedOn.toString());
        channel.finishAndReleaseAll();
        return result;
    }
}
