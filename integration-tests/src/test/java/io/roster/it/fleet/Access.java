// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

/** How an application of the secured fleet connects. A new way needs a line in {@link SecuredClients#start}. */
enum Access {
    SDK_WITH_TOKEN(ClientKind.SDK),
    SDK_WITH_PASSWORD(ClientKind.SDK),
    STARTER(ClientKind.SDK),
    NACOS_JAVA(ClientKind.NACOS_2),
    NACOS_GO(ClientKind.NACOS_2),
    NACOS_PYTHON(ClientKind.NACOS_2);

    final ClientKind kind;

    Access(ClientKind kind) {
        this.kind = kind;
    }
}
