// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a test that gets a process from {@link TestServer#startFor}, while the others of its class need none. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface KillsServer {}
