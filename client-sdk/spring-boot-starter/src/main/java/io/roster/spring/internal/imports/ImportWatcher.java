// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

/** The bean that follows the imports while the application runs. Thread: any. */
public interface ImportWatcher {

    /** Returns false if there will be nothing to watch. */
    boolean start(ConfigImports imports);

    /** Starts no further refresh, and waits for a running one. */
    void finish();
}
