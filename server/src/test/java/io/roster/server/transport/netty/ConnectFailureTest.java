// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those of glibc's Chinese translation. The suite secured has members with that locale. */
class ConnectFailureTest {

    @ParameterizedTest
    @CsvSource({
        "111, 拒绝连接, REFUSED",
        "110, 连接超时, TIMEOUT",
        "104, 连接被对方重置, RESET",
        "1, 不允许的操作, LOCAL",
        "97, 协议不支持的地址族, OTHER"
    })
    void theNativeTransportIsUnderstoodByItsNumbers(int errno, String text, ConnectFailure expected) {
        Throwable failure = new ConnectException("finishConnect(..) failed with error(-%d): %s".formatted(errno, text));

        assertThat(ConnectFailure.of(new IOException("io exception", failure))).isEqualTo(expected);
    }

    @Test
    void theJdkIsUnderstoodByItsTypes() {
        assertThat(ConnectFailure.of(new ConnectException("拒绝连接"))).isEqualTo(ConnectFailure.REFUSED);
        assertThat(ConnectFailure.of(new ConnectTimeoutException())).isEqualTo(ConnectFailure.TIMEOUT);
        assertThat(ConnectFailure.of(new NoRouteToHostException("没有到主机的路由"))).isEqualTo(ConnectFailure.NO_ROUTE);
        assertThat(ConnectFailure.of(new UnknownHostException("refused.example")))
                .isEqualTo(ConnectFailure.NO_ROUTE);
        assertThat(ConnectFailure.of(new BindException("无法指定被请求的地址"))).isEqualTo(ConnectFailure.LOCAL);
        assertThat(ConnectFailure.of(null)).isEqualTo(ConnectFailure.OTHER);
    }
}
