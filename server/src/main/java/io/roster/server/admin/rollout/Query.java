// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.net.InetAddresses;
import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The PromQL query of a rollout, for the clients that are chosen at one moment. Immutable.
 *
 * @param template as the operator has written it
 * @param instances a regular expression for the label that names them; empty if none of them can be named. It has no
 *     quotes and no backslashes, so it means the same in each kind of PromQL string
 */
record Query(String template, String instances) {

    private static final String PLACEHOLDER = "$instances";
    private static final Pattern COMPARED_AS_STRING = Pattern.compile("=\\s*[\"'`]" + Pattern.quote(PLACEHOLDER));

    /** Clients choose their addresses. One with any other character is left out. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:-]{1,253}");

    /** PromQL's three kinds of strings, and its comments. */
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^'\\\\]|\\\\.)*+'?|`[^`]*`?|#[^\r\n]*");

    private static final Pattern GUARD = Pattern.compile("(?<![\\w:])absent(_over_time)?\\s*\\(");
    private static final Pattern GUARD_OF_METRIC = Pattern.compile(GUARD + "[^()]*\\)");
    private static final Pattern RATE = Pattern.compile("(?<![\\w:])(i?rate|increase|i?delta|deriv)\\s*\\(");

    /** Four of Prometheus's default scrape intervals: it must find a new client, and a rate needs two samples. */
    private static final long FIRST_RATE_MS = 240_000;

    private static final String ANY_PORT = "(:[0-9]+)?";
    private static final String NO_INSTANCE = "none[.]invalid";

    /** Names each chosen client by its hosts. On a host that an unchosen listener shares, the port must match too. */
    static Query of(String template, Progress progress, Observation seen) {
        List<Listener> chosen = new ArrayList<>();
        Set<Host> shared = new HashSet<>();
        Set<ListenerIdentity> clients = new HashSet<>();
        for (Listener listener : seen.listeners()) {
            if (!clients.add(listener.client())) {
                continue;
            }
            if (listener.isEligible() && progress.reaches(listener.client())) {
                chosen.add(listener);
            } else {
                shared.add(Host.of(listener.client().address()));
                listener.instances().forEach(each -> shared.add(Host.of(Text.host(each.address()))));
            }
        }
        Set<String> names = new TreeSet<>();
        for (Listener listener : chosen) {
            if (!shared.contains(Host.of(listener.client().address()))) {
                patterns(listener.client().address()).forEach(each -> names.add(each + ANY_PORT));
            }
            for (Instance instance : listener.instances()) {
                String host = Text.host(instance.address());
                String port =
                        shared.contains(Host.of(host)) ? instance.address().substring(host.length()) : ANY_PORT;
                patterns(host).forEach(each -> names.add(each + port));
            }
        }
        return new Query(template, names.isEmpty() ? "" : '(' + String.join("|", names) + ')');
    }

    /** The progress without the clients that have just started: a query for absent series would fail them. */
    static Progress scraped(Rollout rollout, long nowMs) {
        long firstRateMs = Math.min(FIRST_RATE_MS, rollout.step().timeMs() / 2);
        return rollout.progress()
                .withPlaces(rollout.progress().places().stream()
                        .filter(place -> !place.has(Place.Mark.STARTING))
                        .filter(place ->
                                !place.has(Place.Mark.TESTS_STARTUP) || nowMs - place.chosenMs() >= firstRateMs)
                        .toList());
    }

    /** Whether it has {@code =} in place of {@code =~}. It would match no series, and so always pass. */
    static boolean comparesAsString(String template) {
        return COMPARED_AS_STRING.matcher(template).find();
    }

    /** Whether it calls {@code absent} or {@code absent_over_time}. Otherwise it passes when its data is missing. */
    static boolean hasGuard(String template) {
        String code = STRING_OR_COMMENT.matcher(template).replaceAll(" ");
        // A rate needs two samples, so it can be missing although its metric is present.
        return GUARD.matcher(
                        RATE.matcher(code).find()
                                ? GUARD_OF_METRIC.matcher(code).replaceAll(" ")
                                : code)
                .find();
    }

    /** Whether it asks about the chosen instances and names none. Its result then says nothing about them. */
    boolean isBlind() {
        return instances.isEmpty() && template.contains(PLACEHOLDER);
    }

    /** An upper bound of the length of {@link #text}, which may be too large to build. */
    long maxLength() {
        int placeholders =
                (template.length() - template.replace(PLACEHOLDER, "").length()) / PLACEHOLDER.length();
        return template.length() + (long) placeholders * Math.max(instances.length(), NO_INSTANCE.length());
    }

    String text() {
        return template.replace(PLACEHOLDER, instances.isEmpty() ? NO_INSTANCE : instances);
    }

    /** A label has the spelling of the registration, or the short one that Prometheus's own discovery writes. */
    private static Stream<String> patterns(String host) {
        InetAddress address = Host.address(host);
        return Stream.of(Host.bare(host), address == null ? Host.canonical(host) : InetAddresses.toAddrString(address))
                .filter(HOST.asMatchPredicate())
                .map(each -> each.replace(".", "[.]"))
                .map(each -> each.contains(":") ? "[[]" + each + "[]]" : each);
    }
}
