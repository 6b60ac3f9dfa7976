// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.internal.session.OwnAddress.Candidate;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class NetworkChoiceTest {

    @ParameterizedTest
    @CsvSource({
        "ignored-interfaces, tun.*, 172.17.0.1",
        "ignored-interfaces, 'tun0,docker.*', 10.1.2.3",
        "preferred-networks, 10.1, 10.1.2.3",
        "preferred-networks, .*[.]3, 10.1.2.3",
        "preferred-networks, fd00, fd00:0:0:0:0:0:0:1",
        "preferred-networks, 10.1.0, 10.1.0.100",
        "preferred-networks, 192.168,",
        "use-only-site-local-interfaces, true, 172.17.0.1"
    })
    void springCloudsPropertiesChooseTheAddress(String property, String value, String expected) throws IOException {
        NetworkChoice choice = NetworkChoice.of(
                new Binder(new MapConfigurationPropertySource(Map.of("spring.cloud.inetutils." + property, value))));

        assertThat(choice.choose(List.of(
                        candidate("lo", "127.0.0.1"),
                        candidate("lo", "10.1.0.100"),
                        candidate("tun0", "192.0.2.1"),
                        candidate("docker0", "172.17.0.1"),
                        candidate("eth0", "fd00::1"),
                        candidate("eth0", "10.1.2.3"))))
                .isEqualTo(Optional.ofNullable(expected));
    }

    private static Candidate candidate(String device, String ip) throws IOException {
        return new Candidate(0, device, device, device.equals("lo"), InetAddress.getByName(ip));
    }
}
