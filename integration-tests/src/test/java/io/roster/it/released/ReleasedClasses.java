// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** The classes of a jar beside today's, with the same libraries. */
final class ReleasedClasses extends URLClassLoader {

    private static final String OURS = "io.roster.";

    ReleasedClasses(Path jar) throws IOException {
        super(new URL[] {jar.toUri().toURL()}, ReleasedClasses.class.getClassLoader());
    }

    /** Loads a class of the tests again, so that it uses the classes of the jar. */
    Class<?> reload(Class<?> test) throws ClassNotFoundException {
        addURL(test.getProtectionDomain().getCodeSource().getLocation());
        return loadClass(test.getName());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : name.startsWith(OURS) ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
