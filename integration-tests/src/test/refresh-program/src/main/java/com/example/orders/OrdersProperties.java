// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;

/** A properties bean as the manual recommends it. */
@Component
@ConfigurationProperties("orders")
public class OrdersProperties {

    private final Shipping shipping = new Shipping();
    private volatile int discount = 1;
    private volatile String currency;
    private volatile String region;
    private volatile String warehouse;
    private volatile List<String> blocked = new ArrayList<>();
    private volatile Map<String, String> apiKeys = new LinkedHashMap<>();

    public Shipping getShipping() {
        return shipping;
    }

    public int getDiscount() {
        return discount;
    }

    public void setDiscount(int discount) {
        if (discount > 50) {
            throw new IllegalArgumentException("the discount must be at most 50, but is " + discount);
        }
        this.discount = discount;
        Witness.onWrite(this);
    }

    public String getCurrency() {
        return currency;
    }

    public void setCurrency(String currency) {
        this.currency = currency;
        Witness.onWrite(this);
    }

    public String getRegion() {
        return region;
    }

    public void setRegion(String region) {
        this.region = region;
        Witness.onWrite(this);
    }

    public String getWarehouse() {
        return warehouse;
    }

    public void setWarehouse(String warehouse) {
        this.warehouse = warehouse;
        Witness.onWrite(this);
    }

    public List<String> getBlocked() {
        return blocked;
    }

    public void setBlocked(List<String> blocked) {
        this.blocked = blocked;
        Witness.onWrite(this);
    }

    public Map<String, String> getApiKeys() {
        return apiKeys;
    }

    public void setApiKeys(Map<String, String> apiKeys) {
        this.apiKeys = apiKeys;
        Witness.onWrite(this);
    }

    public static class Shipping {

        private volatile int days = 3;
        private volatile String carrier;

        public int getDays() {
            return days;
        }

        public void setDays(int days) {
            this.days = days;
            Witness.onWrite(this);
        }

        public String getCarrier() {
            return carrier;
        }

        public void setCarrier(String carrier) {
            this.carrier = carrier;
            Witness.onWrite(this);
        }
    }
}
