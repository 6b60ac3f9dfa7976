// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.files.AtomicFiles;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.text.Endpoint;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The value of {@link Setting#CLUSTER_MEMBERS}: a list of addresses, a file with one, or a DNS name. */
final class ClusterMembers implements MemberSource {

    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String FILE = "file:";
    private static final String DNS = "dns:";

    private final String text;
    private final String bind;
    private final int port;
    private final int size;

    /**
     * @param bind the address to which this server's ports are bound
     * @param port its cluster port
     * @param size how many servers the cluster has at least if they are found by DNS
     */
    ClusterMembers(String text, String bind, int port, int size) {
        this.text = text;
        this.bind = bind;
        this.port = port;
        this.size = size;
        if (text.startsWith(DNS)) {
            member(text.substring(DNS.length()));
        }
    }

    @Override
    public boolean isFixed() {
        return !text.startsWith(FILE) && !text.startsWith(DNS);
    }

    @Override
    public boolean isDelayed() {
        return text.startsWith(DNS);
    }

    @Override
    public void checkChangeable() throws IOException {
        if (!isFile()) {
            throw new IOException(Setting.CLUSTER_MEMBERS.key() + " is " + text
                    + ", which the server cannot edit. Start all members once, so that the Raft log"
                    + " holds the members, or use file:PATH");
        }
        Path directory = Path.of(text.substring(FILE.length())).toAbsolutePath().resolveSibling("");
        if (!Files.isWritable(directory)) {
            throw new IOException(directory + " is read-only");
        }
    }

    @Override
    public void change(String member, boolean isAdded) throws IOException {
        if (!isFile()) {
            checkChangeable();
        }
        String name = member(member).name();
        Path file = Path.of(text.substring(FILE.length())).toAbsolutePath();
        List<String> lines = new ArrayList<>(lines());
        boolean isThere = addresses(lines).contains(name);
        if (isThere == isAdded) {
            return;
        }
        if (isAdded) {
            lines.add(name);
        } else {
            lines.removeIf(line -> addresses(line).equals(List.of(name)));
            lines.replaceAll(line -> addresses(line).contains(name)
                    ? addresses(line).stream()
                            .filter(each -> !each.equals(name))
                            .collect(Collectors.joining(","))
                    : line);
        }
        try {
            var unused = select(addresses(lines));
        } catch (ConfigException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
        AtomicFiles.replace(file, draft -> Files.write(draft, lines));
    }

    /**
     * See {@link MemberSource#read}.
     *
     * @throws ConfigException if an address is invalid, or if this server is not among them
     */
    @Override
    public MemberList read() throws IOException {
        return sized(select(addresses()));
    }

    @Override
    public MemberList read(Member self) throws IOException {
        Set<Member> members = members(addresses());
        if (members.isEmpty()) {
            throw invalid(members, "at least one member");
        }
        List<Member> others = new ArrayList<>(members);
        boolean hasSelf = others.remove(self);
        return sized(new MemberList(self, List.copyOf(others), members.size(), hasSelf));
    }

    private MemberList sized(MemberList found) {
        return isDelayed()
                ? new MemberList(found.self(), found.others(), Math.max(size, found.size()), found.hasSelf())
                : found;
    }

    private List<String> addresses() throws IOException {
        if (isFile()) {
            return addresses(lines());
        }
        return isDelayed() ? inDns(member(text.substring(DNS.length()))) : Arrays.asList(text.split(",", -1));
    }

    private List<String> lines() throws IOException {
        return SettingFiles.text(
                        Setting.CLUSTER_MEMBERS.key(),
                        Path.of(text.substring(FILE.length())),
                        MAX_FILE_BYTES,
                        "a file with addresses")
                .lines()
                .toList();
    }

    private List<String> addresses(List<String> lines) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            for (String address : addresses(lines.get(i))) {
                if (Endpoint.parseHostPort(address) == null) {
                    throw ConfigException.of(
                            Setting.CLUSTER_MEMBERS, text + " has " + address + " in line " + (i + 1), "HOST:PORT");
                }
                all.add(address);
            }
        }
        return all;
    }

    /** As in the file of Nacos, a line may have several addresses and a comment. Spreadsheets add quotes. */
    private static List<String> addresses(String line) {
        return Splitter.onPattern("[\\s\\h\\u200B\\uFEFF,;\"]")
                .omitEmptyStrings()
                .splitToList(line.replaceFirst("#.*", ""));
    }

    /** A server with addresses of both kinds would be found twice, so IPv6 addresses count only without others. */
    private static List<String> inDns(Member name) throws UnknownHostException {
        List<InetAddress> all = List.of(InetAddress.getAllByName(name.host()));
        boolean hasIpv4 = all.stream().anyMatch(Inet4Address.class::isInstance);
        return all.stream()
                .filter(address -> !hasIpv4 || address instanceof Inet4Address)
                .map(address -> new Member(address.getHostAddress(), name.port()).name())
                .sorted()
                .toList();
    }

    private Set<Member> members(List<String> addresses) {
        Set<Member> members = new LinkedHashSet<>();
        addresses.forEach(address -> members.add(member(address.strip())));
        if (members.size() > MemberList.MAX) {
            throw invalid(members, "at most " + MemberList.MAX + " members");
        }
        return members;
    }

    private MemberList select(List<String> addresses) throws UnknownHostException {
        Set<Member> members = members(addresses);
        List<Member> here = here(members);
        if (here.size() != 1) {
            requireResolvable(members);
            throw invalid(
                    members,
                    "a list that contains this server once, with its cluster port " + port
                            + "; if it should use another port, set --cluster-port");
        }
        List<Member> others = new ArrayList<>(members);
        others.remove(here.get(0));
        return new MemberList(here.get(0), List.copyOf(others));
    }

    /** A failure of DNS is no invalid setting: a later start may succeed. */
    private void requireResolvable(Set<Member> members) throws UnknownHostException {
        List<String> unknown = members.stream()
                .filter(member -> member.port() == port && new InetSocketAddress(member.host(), port).isUnresolved())
                .map(Member::host)
                .toList();
        if (!unknown.isEmpty()) {
            throw new UnknownHostException(
                    Setting.CLUSTER_MEMBERS.key() + ": cannot resolve " + String.join(", ", unknown)
                            + ", so this server does not find itself in the list. Check DNS, and start it again");
        }
    }

    /** The members that may be this server. DNS may still give its earlier address, or give its present one to another name. */
    private List<Member> here(Set<Member> members) {
        List<Member> atPort =
                members.stream().filter(member -> member.port() == port).toList();
        List<String> local = atPort.stream()
                .map(Member::host)
                .filter(ClusterMembers::isLocal)
                .toList();
        List<Predicate<String>> surestFirst = List.of(
                this::isBound,
                host -> local.contains(host) && isOwnName(host),
                host -> local.equals(List.of(host)) && InetAddresses.isInetAddress(host),
                ClusterMembers::isOwnName,
                local::contains);
        return surestFirst.stream()
                .map(sign -> atPort.stream()
                        .filter(member -> sign.test(member.host()))
                        .toList())
                .filter(found -> found.size() == 1)
                .findFirst()
                .orElse(List.of());
    }

    private ConfigException invalid(Set<Member> members, String expected) {
        return ConfigException.of(Setting.CLUSTER_MEMBERS, isFixed() ? text : text + " with " + members, expected);
    }

    private Member member(String part) {
        Endpoint address = Endpoint.parseHostPort(part);
        if (address == null) {
            throw ConfigException.of(
                    Setting.CLUSTER_MEMBERS,
                    isFixed() ? text : text + " with " + part,
                    Setting.CLUSTER_MEMBERS.range());
        }
        return new Member(address.host(), address.port());
    }

    /** Whether the ports of this server are bound to the address of a host. */
    private boolean isBound(String host) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(InetAddress.getByName(bind));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private static boolean isLocal(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException unknown) {
            return false;
        }
    }

    /** In Kubernetes, DNS does not know the address of a new pod at once, but the pod knows its name. */
    private static boolean isOwnName(String host) {
        try {
            String name = InetAddress.getLocalHost().getHostName();
            return host.equals(name) || host.startsWith(name + '.');
        } catch (UnknownHostException unnamed) {
            return false;
        }
    }
}
