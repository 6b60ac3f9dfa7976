// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import org.springframework.boot.context.properties.ConfigurationProperties;

@ConfigurationProperties("orders")
public class OrdersProperties {

    // A refresh writes this field while requests read it.
    private volatile int discount;

    public int getDiscount() {
        return discount;
    }

    public void setDiscount(int discount) {
        if (discount < 0 || discount > 50) {
            throw new IllegalArgumentException("the discount must be from 0 to 50, but is " + discount);
        }
        this.discount = discount;
    }
}
