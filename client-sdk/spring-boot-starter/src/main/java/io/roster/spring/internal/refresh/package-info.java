// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Gives the environment and the beans new values, or restores the previous ones if that fails.
 *
 * <p>{@code CheckedRefresh} runs a {@code RefreshAttempt}: {@code NextSources} builds the property sources,
 * {@code BindingChecks} tests them, and {@code Rebinder} binds the properties beans in place. {@code BoundBean} remembers
 * what a binding has overwritten, so that a removed key gets its default back. It writes the application's fields by
 * reflection, which makes this the riskiest code of the starter.
 *
 * <p>Do not extend this imitation of a restart. If a new kind of bean is not refreshed correctly, let the package
 * {@code report} say that its keys may need a restart.
 */
@NullMarked
package io.roster.spring.internal.refresh;

import org.jspecify.annotations.NullMarked;
