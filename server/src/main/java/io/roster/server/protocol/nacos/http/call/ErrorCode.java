// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.transport.http.HttpError;
import org.jspecify.annotations.Nullable;

/** The error codes of versions 2 and 3 that this server uses. */
public enum ErrorCode {
    GROUP_QUOTA(5_032, "group quota exceeded"),
    NAMESPACE_QUOTA(5_033, "tenant quota exceeded"),
    CONTENT_QUOTA(5_034, "content size exceeded"),
    PARAMETER_MISSING(10_000, "parameter missing"),
    ACCESS_DENIED(10_001, "access denied"),
    PARAMETER_INVALID(20_002, "parameter validate error"),
    RESOURCE_NOT_FOUND(20_004, "resource not found"),
    RESOURCE_CONFLICT(20_005, "resource conflict"),
    DATA_ID_INVALID(20_008, "invalid dataId"),
    TOO_MANY_GRAY(20_010, "too many gray versions"),
    WEIGHT(21_001, "instance weight error"),
    METADATA(21_002, "instance metadata error"),
    INSTANCE_NOT_FOUND(21_003, "instance not found"),
    INSTANCE(21_004, "instance error"),
    SERVICE_EXISTS(21_007, "service already exist"),
    SERVICE_NOT_FOUND(21_008, "service not exist"),
    SERVICE_NOT_DELETED(21_009, "service delete failure"),
    STILL_CHECKED(21_011, "health check still running"),
    NAMESPACE_ILLEGAL(22_000, "illegal namespace"),
    NAMESPACE_NOT_FOUND(22_001, "namespace not exist"),
    NAMESPACE_EXISTS(22_002, "namespace already exist"),
    SERVER(30_000, "server error"),
    DISABLED(40_001, "API function disabled"),
    FILE_INVALID(100_004, "parse data failed"),
    FILE_EMPTY(100_005, "data empty"),
    NOTHING_SELECTED(100_006, "no selected config");

    private final int code;
    private final String message;

    ErrorCode(int code, String message) {
        this.code = code;
        this.message = message;
    }

    /** The code of an error. */
    static ErrorCode of(HttpError error) {
        if (error instanceof NacosError nacos) {
            return nacos.code();
        }
        return switch (error.kind()) {
            case MISSING_PARAMETER -> PARAMETER_MISSING;
            case INVALID_PARAMETER -> PARAMETER_INVALID;
            case OTHER -> SERVER;
        };
    }

    /** The body of an answer with this code. */
    public Reply reply(@Nullable Object details) {
        return new Reply(code, message, details);
    }

    /** The body of an answer of versions 2 and 3. */
    public record Reply(
            int code, @Nullable String message, @Nullable Object data) {

        public static Reply success(@Nullable Object data) {
            return new Reply(0, "success", data);
        }
    }
}
