// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import jakarta.servlet.http.HttpServletRequest;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class QuoteController {

    private final OrdersProperties properties;

    QuoteController(OrdersProperties properties) {
        this.properties = properties;
    }

    @GetMapping("/quote")
    String quote(HttpServletRequest request) {
        String instance = request.getLocalAddr() + ":" + request.getLocalPort();
        return properties.getDiscount() + "% discount from " + instance;
    }
}
