// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Turns {@code spring.config.import=roster:...} into property sources, before the application's context exists.
 *
 * <p>{@code ImportLifecycle} creates the {@code ConfigImports} of an application, and {@code ConfigImport} adds one
 * {@code ImportedConfig} for each location. {@code Startup} records how the environment was built, so that a refresh can
 * repeat it. Once the application is ready, an {@code ImportWatcher} takes over.
 */
@NullMarked
package io.roster.spring.internal.imports;

import org.jspecify.annotations.NullMarked;
