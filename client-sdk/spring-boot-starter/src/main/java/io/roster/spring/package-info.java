// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Connects a Spring Boot application to Roster as soon as {@code roster.server} is set. */
@NullMarked
package io.roster.spring;

import org.jspecify.annotations.NullMarked;
