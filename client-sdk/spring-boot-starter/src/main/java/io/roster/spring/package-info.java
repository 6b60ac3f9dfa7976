// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The Spring Boot starter, which registers the application, discovers services and imports configurations. To turn it
 * on, set {@code roster.server} or define a {@link io.roster.spring.RosterConnectionDetails} bean.
 *
 * <p>The packages below {@code internal} are no API, and can change in any release.
 */
@NullMarked
package io.roster.spring;

import org.jspecify.annotations.NullMarked;
