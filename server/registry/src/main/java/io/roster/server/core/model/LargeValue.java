// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/** A value that may use much memory, such as an encoded list. {@link DerivedValues} keeps it only while memory is free. */
public interface LargeValue {

    /** The memory of the value, by estimate. */
    int bytes();
}
