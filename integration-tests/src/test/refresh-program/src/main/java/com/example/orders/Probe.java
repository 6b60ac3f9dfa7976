// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import java.util.Map;

/** Uses a part of the application, and notes what it does. */
interface Probe {

    void observe(Map<String, Object> behavior) throws Exception;
}
