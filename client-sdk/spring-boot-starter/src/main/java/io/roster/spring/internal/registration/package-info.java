// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Registers the application. {@code OwnDescription} decides its name, address and metadata, and {@code OwnInstance}
 * keeps it registered while it accepts traffic. The other classes present that to Spring Cloud and to Actuator.
 */
@NullMarked
package io.roster.spring.internal.registration;

import org.jspecify.annotations.NullMarked;
