// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The contract for an HTTP proxy with the configuration that the manual prints. All backends share one thread. */
abstract class HttpBalancerContract extends LoadBalancerContract {

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @TempDir
    private Path folder;

    /** The block of the manual in a language. */
    static String example(String language) {
        return Document.read(Document.MANUAL.resolve("load-balancers.md")).blocks().stream()
                .filter(block -> block.language().equals(language))
                .findFirst()
                .orElseThrow()
                .text();
    }

    @AfterEach
    final void stopBackends() {
        var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Override
    final int startBackend(String ip) {
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection.pipeline().addLast(new HttpServerCodec(), new OwnAddress());
                    }
                })
                .bind(ip, 0)
                .syncUninterruptibly()
                .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /**
     * Starts a proxy that listens on a port.
     *
     * @param command gets the file with the configuration as its last argument
     */
    final Balancer startProxy(int port, String fileName, String configuration, String... command) throws IOException {
        assertThat(configuration).as("only loopback addresses").doesNotContain("10.0.", "*:", "0.0.0.0");
        List<String> words = new ArrayList<>(List.of(command));
        words.add(Files.writeString(folder.resolve(fileName), configuration).toString());
        ExternalProgram proxy = opened(ExternalProgram.start(words));
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                .timeout(Timeouts.EVENT)
                .build();
        return () -> {
            HttpResponse<String> response;
            try {
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException failure) {
                throw new IOException("no response from " + proxy, failure);
            }
            if (response.statusCode() != 200) {
                throw new IOException("status " + response.statusCode() + " from " + proxy);
            }
            return response.body();
        };
    }

    /** Responds with the address that was called. */
    private static final class OwnAddress extends SimpleChannelInboundHandler<LastHttpContent> {

        @Override
        public void channelRead0(ChannelHandlerContext context, LastHttpContent end) {
            InetSocketAddress own = (InetSocketAddress) context.channel().localAddress();
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.OK,
                    Unpooled.copiedBuffer(own.getAddress().getHostAddress() + ':' + own.getPort(), UTF_8));
            HttpUtil.setContentLength(response, response.content().readableBytes());
            var unused = context.writeAndFlush(response);
        }

        /** A proxy may reset its connections when it is killed. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var unused = context.close();
        }
    }
}
