// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import com.sun.net.httpserver.HttpServer;
import io.roster.client.RosterClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A service that registers itself. */
public class Orders {
    public static void main(String[] args) throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(0), 0);
        http.createContext("/", call -> {
            call.sendResponseHeaders(204, -1);
            call.close();
        });
        http.start();

        RosterClient roster = RosterClient.builder()
                .servers(System.getenv("ROSTER_SERVER"))
                .timeout(Duration.ofMinutes(1))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(roster::close));
        System.out.println("registered " + roster.registerInstance("orders", http.getAddress().getPort()));
    }
}
