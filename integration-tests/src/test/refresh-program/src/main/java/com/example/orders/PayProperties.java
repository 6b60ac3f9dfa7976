// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import jakarta.annotation.PostConstruct;

/** A properties bean that gets its first values in a bean method. */
public class PayProperties {

    private volatile String account;
    private volatile int timeout;

    public String getAccount() {
        return account;
    }

    public void setAccount(String account) {
        this.account = account;
        Witness.onWrite(this);
    }

    public int getTimeout() {
        return timeout;
    }

    public void setTimeout(int timeout) {
        this.timeout = timeout;
        Witness.onWrite(this);
    }

    @PostConstruct
    void initialize() {
        Witness.onWrite(this);
    }
}
