// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * An instance of a Spring application, and the requests that Spring Cloud's Eureka client sends for it.
 *
 * @param number unique among all instances of a run
 * @param changedAtMs its {@code lastDirtyTimestamp}
 */
record SpringInstance(String application, int number, long changedAtMs) {

    static final byte[] WHOLE_LIST = request("GET", "", "");
    static final byte[] DELTA = request("GET", "delta", "");

    /** The number of the instance with an ID. */
    static int numberOf(String id) {
        int end = id.indexOf(':');
        return Integer.parseInt(id, id.lastIndexOf('-', end) + 1, end, 10);
    }

    byte[] registration() {
        String ip = "10." + (number >> 16) + '.' + (number >> 8 & 255) + '.' + (number & 255);
        return request(
                "POST", name(), String.format(Locale.ROOT, """
                {"instance":{"instanceId":"%1$s","app":"%2$s","appGroupName":null,"ipAddr":"%3$s","sid":"na",\
                "homePageUrl":"http://%4$s:8080/","statusPageUrl":"http://%4$s:8080/actuator/info",\
                "healthCheckUrl":"http://%4$s:8080/actuator/health","secureHealthCheckUrl":null,\
                "vipAddress":"%5$s","secureVipAddress":"%5$s","countryId":1,\
                "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"},\
                "hostName":"%4$s","status":"UP","overriddenStatus":"UNKNOWN",\
                "leaseInfo":{"renewalIntervalInSecs":30,"durationInSecs":90,"registrationTimestamp":0,\
                "lastRenewalTimestamp":0,"evictionTimestamp":0,"serviceUpTimestamp":0},\
                "isCoordinatingDiscoveryServer":false,"lastUpdatedTimestamp":%6$d,"lastDirtyTimestamp":%6$d,\
                "actionType":null,"asgName":null,"port":{"$":8080,"@enabled":"true"},\
                "securePort":{"$":443,"@enabled":"false"},"metadata":{"management.port":"8080"}}}""", id(), name(), ip, host(), application, changedAtMs));
    }

    byte[] heartbeat() {
        return request("PUT", name() + '/' + id() + "?status=UP&lastDirtyTimestamp=" + changedAtMs, "");
    }

    byte[] cancellation() {
        return request("DELETE", name() + '/' + id(), "");
    }

    private String name() {
        return application.toUpperCase(Locale.ROOT);
    }

    /** Like the name of a pod. */
    private String host() {
        return application + '-' + Integer.toHexString(application.hashCode() * 0x9e3779b9) + '-' + number;
    }

    private String id() {
        return host() + ':' + application + ":8080";
    }

    private static byte[] request(String method, String path, String body) {
        return (method + " /eureka/apps/" + path + " HTTP/1.1\r\nHost: localhost\r\n"
                        + "Accept: application/json, application/*+json\r\nAccept-Encoding: gzip, x-gzip, deflate\r\n"
                        + (body.isEmpty() ? "" : "Content-Type: application/json\r\n")
                        + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
