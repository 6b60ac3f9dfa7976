// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.ProbeResult;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes a health check and its last result, such as "GET /health returned 503". Stateless; thread: any. */
final class CheckTexts {

    /** Members send the status and the timeout only in the detail of a result. */
    private static final Pattern STATUS = Pattern.compile("(?:HTTP |gRPC )?status (\\w+)");

    private static final Pattern TIMEOUT = Pattern.compile("within (\\d+) ms");

    private CheckTexts() {}

    /** What the server sends, and how often. */
    static Sentence schedule(InstanceCheck check) {
        HealthCheck parsed = parse(check);
        if (parsed == null) {
            return request(check);
        }
        BigDecimal seconds = BigDecimal.valueOf(parsed.intervalMs(), 3).stripTrailingZeros();
        return ListingText.CHECK_INTERVAL.of(request(check), seconds.toPlainString());
    }

    /** The last result, which the check must have. */
    static Sentence result(InstanceCheck check) {
        Sentence request = request(check);
        ProbeResult last = check.getLastResult();
        Matcher status = STATUS.matcher(last.getDetail());
        Matcher timeout = TIMEOUT.matcher(last.getDetail());
        if (status.matches()) {
            return ListingText.CHECK_RETURNED.of(request, status.group(1));
        } else if (timeout.find()) {
            return ListingText.CHECK_TIMED_OUT.of(request, timeout.group(1));
        }
        return switch (last.getOutcome()) {
            case OUTCOME_PASSED -> ListingText.CHECK_SUCCEEDED.of(request);
            case OUTCOME_REFUSED -> ListingText.CHECK_REFUSED.of(request);
            case OUTCOME_NOT_RUN -> ListingText.CHECK_NOT_RUN.of(request, last.getDetail());
            default -> ListingText.CHECK_ERROR.of(request, last.getDetail());
        };
    }

    private static Sentence request(InstanceCheck check) {
        HealthCheck parsed = parse(check);
        if (parsed == null) {
            return Sentence.of(check.getCheck());
        }
        int port = parsed.port() == 0 ? check.getInstance().getPort() : parsed.port();
        return switch (parsed.type()) {
            case HTTP, HTTPS -> onPort(Sentence.of(parsed.http().method() + ' ' + parsed.target()), parsed);
            case GRPC, GRPCS -> onPort(grpc(parsed.target()), parsed);
            case TCP, NONE -> ListingText.TCP_CHECK.of(port);
        };
    }

    private static Sentence grpc(String service) {
        Sentence call = ListingText.GRPC_CHECK.of();
        return service.isEmpty() ? call : CommonText.REMARK.of(call, service);
    }

    private static Sentence onPort(Sentence request, HealthCheck check) {
        return check.port() == 0 ? request : ListingText.CHECK_ON_PORT.of(request, check.port());
    }

    /** Null for a check of a newer member that this one cannot read. */
    private static @Nullable HealthCheck parse(InstanceCheck check) {
        try {
            return HealthCheck.parseStored(check.getCheck());
        } catch (RegistryException unknown) {
            return null;
        }
    }
}
