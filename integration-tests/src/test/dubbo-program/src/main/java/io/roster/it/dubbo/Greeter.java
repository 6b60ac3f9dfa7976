// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.dubbo;

/** What the provider offers. Dubbo puts the names of all methods into the metadata, which is then longer than Nacos allows. */
public interface Greeter extends ManyMethods {

    String greet(String name);
}
