// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

/**
 * Where Roster differs from Eureka on purpose. The manual has the same list. {@link EurekaOracleIT} shows an example of
 * each, and {@link Sequence} names the one that it makes an allowance for.
 */
enum Difference {
    OLDER_REGISTRATION("A registration has an older `lastDirtyTimestamp` than the one before"),
    STALE_STATUS(
            "A heartbeat has the `lastDirtyTimestamp` of the registration but another status, and there is no override"),
    STUCK_STATUS("An instance that is `UP` registers as `OUT_OF_SERVICE`, or the reverse"),
    REMOVED_OVERRIDE("You remove a status override without giving a status"),
    SHARED_ID("Two applications have the same instance ID, and one has a status override"),
    SAME_ADDRESS("Two instances have the same IP address, host name and ports"),
    VIP_SPELLING("A lookup spells a VIP address in another case"),
    SINGLE_XML("You look up a single instance in XML"),
    UNKNOWN_STATUS("You set a status that does not exist"),
    MISSING_FIELDS("A registration lacks `instanceId`, `homePageUrl`, `dataCenterInfo` or a port"),
    BOOKKEEPING("You read `countryId`, `sid`, the server's timestamps and versions, or `actionType` outside a delta"),
    OTHER_ROUTES("You use `/eureka/peerreplication`, `/eureka/asg`, `/eureka/status` or remote regions");

    final String situation;

    Difference(String situation) {
        this.situation = situation;
    }
}
