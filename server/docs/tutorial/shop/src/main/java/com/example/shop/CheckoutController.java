// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.shop;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class CheckoutController {

    private final RestClient orders;

    CheckoutController(RestClient.Builder loadBalancedClient) {
        // "orders" is the name of a service in Roster, not a host name.
        this.orders = loadBalancedClient.baseUrl("http://orders").build();
    }

    @GetMapping("/checkout")
    String checkout() {
        return orders.get().uri("/quote").retrieve().body(String.class);
    }
}
