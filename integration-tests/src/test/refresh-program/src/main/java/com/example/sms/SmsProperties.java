// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.sms;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** The properties of a library: they are outside the application's package. */
@ConfigurationProperties("sms")
public class SmsProperties {

    private volatile String sender = "library";

    public String getSender() {
        return sender;
    }

    public void setSender(String sender) {
        this.sender = sender;
    }
}
