// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** A service that calls another one by name, once a second. */
public class Shop {
    public static void main(String[] args) throws InterruptedException {
        RosterClient roster = RosterClient.builder()
                .servers(System.getenv("ROSTER_SERVER"))
                .timeout(Duration.ofMinutes(1))
                .build();
        roster.subscribe("orders", event -> System.out.println("instances of orders: " + event.instances().size()));
        while (true) {
            roster.selectOneHealthyInstance("orders").ifPresent(Shop::call);
            Thread.sleep(1_000);
        }
    }

    private static void call(Instance orders) {
        String url = "http://" + orders.ip() + ":" + orders.port();
        try {
            URI.create(url).toURL().openStream().close();
            System.out.println(url + " has answered");
        } catch (IOException failure) {
            System.out.println(url + " has failed: " + failure.getMessage());
        }
    }
}
