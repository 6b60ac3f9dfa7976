// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OwnAddressTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1 10.0.0.7 172.17.0.1,10.0.0.7",
        "169.254.0.1 fd00::1 10.0.0.7,10.0.0.7",
        "::1 fe80::1 fd00::1,fd00::1",
        "lo=192.0.2.100 198.51.100.18,198.51.100.18",
        "lo=192.0.2.100 fd00::1,fd00::1",
        "lo=127.0.0.1 lo=192.0.2.100 fe80::1,192.0.2.100",
        "127.0.0.1,127.0.0.1"
    })
    void theFirstAddressThatOthersCanReachIsChosen(String interfaces, String expected) throws UnknownHostException {
        List<OwnAddress.Candidate> all = new ArrayList<>();
        for (String ip : interfaces.split(" ", -1)) {
            InetAddress address = InetAddress.getByName(ip.replace("lo=", ""));
            all.add(0, new OwnAddress.Candidate(all.size(), "if", "if", ip.startsWith("lo="), address));
        }

        assertThat(OwnAddress.choose(all).address()).isEqualTo(InetAddress.getByName(expected));
    }
}
