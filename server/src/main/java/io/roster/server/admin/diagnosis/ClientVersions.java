// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.ClientVersion;
import io.roster.proto.v1.ListClientVersionsResponse;
import io.roster.server.admin.api.Sentences;
import io.roster.server.client.Client;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.cluster.member.Answers;
import io.roster.server.text.DiagnosisText;
import io.roster.server.text.Sentence;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The libraries of the clients, and their known faults. Stateless; thread: any. */
final class ClientVersions {

    private static final int MAX_VERSIONS = 1_000;
    private static final int MAX_APPS = 10;

    private static final Pattern NACOS =
            Pattern.compile("Nacos-([A-Za-z#+]+)-Client:v?(\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}).*");
    private static final Pattern OTHER = Pattern.compile("(?:roster-)?(\\S+) (\\d\\S*)");

    /** A fault of the Nacos client of a language. {@code fixedIn} is the first release that has the commit which mends it. */
    private record Fault(String language, String since, String fixedIn, Sentence sentence, String source) {}

    private static final List<Fault> KNOWN = List.of(
            new Fault(
                    "Java",
                    "2.0.0",
                    "2.0.2",
                    DiagnosisText.BUG_EARLIER_INSTANCE.of(),
                    "https://github.com/alibaba/nacos/issues/5831"),
            new Fault(
                    "Java",
                    "2.0.0",
                    "2.0.3",
                    DiagnosisText.BUG_NO_RETRY.of(),
                    "https://github.com/alibaba/nacos/pull/6156"),
            new Fault(
                    "Java",
                    "2.0.3",
                    "2.2.1",
                    DiagnosisText.BUG_LOST_REGISTRATION.of(),
                    "https://github.com/alibaba/nacos/issues/9816"),
            new Fault(
                    "Go",
                    "2.0.0",
                    "2.3.0",
                    DiagnosisText.BUG_LATE_LISTENING.of(),
                    "https://github.com/nacos-group/nacos-sdk-go/pull/802"));

    private ClientVersions() {}

    /** The versions of some clients. It takes time in proportion to their number. */
    static ListClientVersionsResponse of(Collection<Client> clients) {
        Map<String, ClientVersion.Builder> all = new HashMap<>();
        for (Client client : clients) {
            String library = client.info().sdk();
            boolean isProgram = !(client instanceof IpPortBasedClient address) || address.isEphemeral();
            if (isProgram && (all.size() < MAX_VERSIONS || all.containsKey(library))) {
                add(all.computeIfAbsent(library, ClientVersions::version), 1, List.of(client.application()));
            }
        }
        return sorted(all.values()).build();
    }

    /** Adds the answers of several servers up. */
    static ListClientVersionsResponse sum(Answers<ListClientVersionsResponse> answers) {
        Map<String, ClientVersion.Builder> all = new HashMap<>();
        answers.byServer().values().stream()
                .flatMap(answer -> answer.getVersionsList().stream())
                .forEach(each -> add(
                        all.computeIfAbsent(each.getLibrary(), ClientVersions::version),
                        each.getClients(),
                        each.getAppsList()));
        return sorted(all.values())
                .setProblem(answers.problem())
                .addAllSilentMembers(answers.silent())
                .build();
    }

    private static void add(ClientVersion.Builder version, int clients, List<String> apps) {
        version.setClients(version.getClients() + clients);
        for (String app : apps) {
            if (!app.isEmpty()
                    && version.getAppsCount() < MAX_APPS
                    && !version.getAppsList().contains(app)) {
                version.addApps(app);
            }
        }
    }

    private static ListClientVersionsResponse.Builder sorted(Collection<ClientVersion.Builder> versions) {
        return ListClientVersionsResponse.newBuilder()
                .addAllVersions(versions.stream()
                        .map(each -> each.clone()
                                .clearApps()
                                .addAllApps(new TreeSet<>(each.getAppsList()))
                                .build())
                        .sorted(Comparator.comparing((ClientVersion each) -> each.getFaultsCount() == 0)
                                .thenComparing(ClientVersion::getLibrary))
                        .toList());
    }

    /** A library without its clients. */
    static ClientVersion.Builder version(String library) {
        ClientVersion.Builder version = ClientVersion.newBuilder().setLibrary(library);
        Matcher nacos = NACOS.matcher(library);
        Matcher other = OTHER.matcher(library);
        if (nacos.matches()) {
            version.setLanguage(nacos.group(1)).setVersion(nacos.group(2));
            long number = number(nacos.group(2));
            KNOWN.stream()
                    .filter(fault -> fault.language().equals(version.getLanguage())
                            && number >= number(fault.since())
                            && number < number(fault.fixedIn()))
                    .forEach(fault -> version.addFaultsBuilder()
                            .setText(fault.sentence().text())
                            .setCodedText(Sentences.encode(fault.sentence()))
                            .setFixedIn(fault.fixedIn())
                            .setSource(fault.source()));
        } else if (other.matches()) {
            version.setLanguage(other.group(1).equals("java") ? "Java" : "").setVersion(other.group(2));
        }
        return version;
    }

    private static long number(String version) {
        return Stream.of(version.split("\\.")).mapToLong(Long::parseLong).reduce(0, (high, low) -> high * 1_000 + low);
    }
}
