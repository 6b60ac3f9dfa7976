// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.proto.v1.Principal;
import io.roster.proto.v1.ReportPairingRequest;
import java.io.IOException;
import java.util.List;

/** What a migration can do only with another Roster. Threads and errors are as in {@link SourceReader}. */
public interface OtherSite {

    /** Sends this site's heartbeat and differences. Returns whether the other site still has the pairing. */
    boolean report(ReportPairingRequest report) throws IOException;

    /** Sets the parent of a namespace or, with an empty string, removes it. The write log does not record that. */
    void setParent(String namespace, String parent) throws IOException;

    /** Its accounts, each with the grants of its roles among its own. */
    List<Principal> accounts() throws IOException;
}
