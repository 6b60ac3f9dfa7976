// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class SdkWallClockTest {

    /** The cache shows the age of a value, but never rejects one for it. */
    @Test
    void onlyTheLocalCacheReadsTheWallClock() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..internal.cache")
                .should()
                .accessTargetWhere(target(fullNameMatching(
                        "java\\..*\\.(currentTimeMillis|now|systemUTC|lastModified|getLastModifiedTime)\\(.*")))
                .check(new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.roster.client"));
    }
}
