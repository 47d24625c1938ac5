// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static io.consenso.ForeignText.quoted;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and formats addresses and lists of peers. Never looks a name up.
 *
 * <p>An address is {@code host:port}. The host is a name, an IPv4 address, or an IPv6 address in brackets. White space
 * may surround each address and each id. Commas or line breaks separate the items of a list, which may end with a
 * comma. A {@code #} begins a comment. A comment must not name a member that the list lacks, because a lost line break
 * looks the same; to comment one out, put the {@code #} directly before it. For all other text, the methods throw
 * {@link IllegalArgumentException} with the cause.
 *
 * <p>A source of the autopilot only warns of such a comment, except when the comment breaks off a list of one line, as
 * in {@code a=one:7000 # first rack b=two:7000}. In a list of bare ids, any word could be a member, so use {@code #}
 * only to comment out an id.
 */
public final class Addresses {
    private static final int PORT_MAX = 65_535;
    private static final int NAME_LENGTH_MAX = 253;
    private static final int LABEL_LENGTH_MAX = 63;

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");

    /** Of the short forms, only the wildcard and the loopback are in use. Any other one lacks a number by mistake. */
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|0|127(\\.[0-9]{1,3}){1,2}");

    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}(%[A-Za-z0-9_.-]{1,64})?");
    private static final Pattern BARE_IPV6 = Pattern.compile(
            "(?<![^\\s=,])([0-9A-Fa-f]{0,4}:[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{0,40}(?:%[A-Za-z0-9_.-]{1,64})?)"
                    + "(:[0-9]{1,5})(?![^\\s,])");

    private static final Pattern STANDBY = Pattern.compile("(?i)/\\s*+stand-?by\\s*+$");

    private Addresses() {}

    /** Returns the unresolved address in a text such as {@code db-0.example:7000} or {@code [::1]:7000}. */
    public static InetSocketAddress parse(String text) {
        String address = text.strip();
        Optional<String> fault = faultOf(address);
        if (fault.isPresent()) {
            throw new IllegalArgumentException(fault.get() + ": an address must be host:port, but is " + quoted(text));
        }
        int colon = address.lastIndexOf(':');
        String host = address.startsWith("[") ? address.substring(1, colon - 1) : address.substring(0, colon);
        return InetSocketAddress.createUnresolved(host, Integer.parseInt(address.substring(colon + 1)));
    }

    /** Returns the addresses in a text such as {@code one:7000, two:7000}. There is at least one. */
    public static List<InetSocketAddress> parseList(String text) {
        return atLeastOne(MemberList.ADDRESSES.items(text), "host:port").stream()
                .map(Addresses::parse)
                .toList();
    }

    /** Returns the peers in a text such as {@code a=one:7000, b=two:7000}, in that order. There is at least one. */
    public static Map<PeerId, InetSocketAddress> parsePeers(String text) {
        Map<PeerId, InetSocketAddress> peers = new LinkedHashMap<>();
        for (String item : atLeastOne(MemberList.PEERS.items(text), "id=host:port")) {
            int equals = item.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(
                        "the id is missing: a peer must be id=host:port, but is " + quoted(item));
            }
            if (item.indexOf('=', equals + 1) >= 0) {
                throw new IllegalArgumentException(
                        "a comma must separate the peers, each as id=host:port, but one is " + quoted(item));
            }
            PeerId id = PeerId.of(item.substring(0, equals).strip());
            if (peers.put(id, parse(item.substring(equals + 1))) != null) {
                throw new IllegalArgumentException("peer '" + id + "' is named twice");
            }
        }
        return Collections.unmodifiableMap(peers);
    }

    /**
     * Returns the peers for the transport of this process, in a list of wanted members. It leaves out the other {@linkplain
     * #asStandby stand-bys}, so that they never count as founders. The autopilot connects to them.
     */
    public static Map<PeerId, InetSocketAddress> parsePeers(String text, PeerId self) {
        List<String> items = atLeastOne(MemberList.PEERS.items(text), "id=host:port");
        Map<PeerId, InetSocketAddress> peers = new LinkedHashMap<>(
                parsePeers(items.stream().map(Addresses::withoutRole).collect(Collectors.joining(","))));
        Iterator<String> item = items.iterator();
        peers.keySet().removeIf(peer -> isStandby(item.next()) && !peer.equals(self));
        return Collections.unmodifiableMap(peers);
    }

    /** Returns the address with the suffix {@code /standby}, which marks a stand-by among the wanted members. */
    public static String asStandby(String address) {
        return withoutRole(address) + "/standby";
    }

    /** Returns whether the address of a wanted member is that of a {@linkplain #asStandby stand-by}. */
    public static boolean isStandby(String address) {
        return address.contains("/") && STANDBY.matcher(address).find();
    }

    /** Returns the address of a wanted member without the suffix of a {@linkplain #asStandby stand-by}. */
    public static String withoutRole(String address) {
        return isStandby(address) ? STANDBY.matcher(address).replaceFirst("").strip() : address;
    }

    /** Returns the ids in a text such as {@code a, b}. A blank text has none. */
    public static List<PeerId> parseIds(String text) {
        return MemberList.IDS.items(text).stream().map(PeerId::of).toList();
    }

    /**
     * Returns an address or a list with brackets around each IPv6 address that has none. It takes the last number for
     * the port, although {@code ::1:7000} is also an address without a port. Use it only for settings that have always
     * been read this way.
     */
    public static String withBrackets(String text) {
        return BARE_IPV6.matcher(text).replaceAll("[$1]$2");
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public static String format(String host, int port) {
        boolean isBare = host.contains(":") && !host.startsWith("[");
        return (isBare ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns the text that {@link #parse} reads. */
    public static String format(InetSocketAddress address) {
        return format(address.getHostString(), address.getPort());
    }

    /** Returns the text that {@link #parsePeers} reads, sorted by id. */
    public static String formatPeers(Map<PeerId, InetSocketAddress> peers) {
        return new TreeMap<>(peers)
                .entrySet().stream()
                        .map(peer -> peer.getKey() + "=" + format(peer.getValue()))
                        .collect(Collectors.joining(","));
    }

    private static List<String> atLeastOne(List<String> items, String form) {
        if (items.isEmpty()) {
            throw new IllegalArgumentException("the list is empty; it needs at least one " + form);
        }
        return items;
    }

    private static Optional<String> faultOf(String address) {
        if (address.isEmpty()) {
            return Optional.of("the text is empty");
        } else if (address.contains("://")) {
            return Optional.of("leave out the scheme");
        } else if (address.contains("=")) {
            return Optional.of("leave out the id and '='");
        } else if (address.contains(",")) {
            return Optional.of("there is a comma, but only one address is expected");
        } else if (address.chars().anyMatch(each -> each == ';' || Character.isWhitespace(each))) {
            return Optional.of("there is a space or ';' inside, but only a comma separates addresses");
        } else if (isStandby(address)) {
            return Optional.of("leave out the path /standby, which only the wanted members of an autopilot can have"
                    + " (a founder without it is a voter)");
        } else if (address.contains("/")) {
            return Optional.of(
                    "the only path that an address can have is /standby, among the wanted members of an autopilot");
        }
        int colon = address.lastIndexOf(':');
        if (colon < 0 || colon == address.length() - 1 || address.endsWith("]")) {
            return Optional.of("the port is missing");
        }
        return faultOfHost(address.substring(0, colon)).or(() -> faultOfPort(address.substring(colon + 1)));
    }

    private static Optional<String> faultOfPort(String port) {
        int number = PORT.matcher(port).matches() ? Integer.parseInt(port) : 0;
        return faultUnless(number >= 1 && number <= PORT_MAX, "the port is not a number from 1 to " + PORT_MAX);
    }

    private static Optional<String> faultOfHost(String host) {
        if (host.isEmpty()) {
            return Optional.of("the host is missing");
        } else if (host.startsWith("[")) {
            return faultUnless(
                    host.endsWith("]") && isIpv6(host.substring(1, host.length() - 1)),
                    "the brackets do not contain an IPv6 address");
        } else if (host.contains(":")) {
            return Optional.of("there are several colons, but an IPv6 address needs brackets, as in [::1]:7000");
        } else if (NUMBERS.matcher(host).matches()) {
            return faultUnless(isIpv4(host), "an IPv4 address has four numbers from 0 to 255");
        }
        return faultOfName(host.endsWith(".") ? host.substring(0, host.length() - 1) : host);
    }

    private static Optional<String> faultOfName(String name) {
        for (int i = 0; i < name.length(); i++) {
            int character = name.codePointAt(i);
            if (character > 'z' || !(Character.isLetterOrDigit(character) || "._-".indexOf(character) >= 0)) {
                return Optional.of(String.format(
                        Locale.ROOT,
                        "a host name cannot contain %s (U+%04X)",
                        quoted(Character.toString(character)),
                        character));
            }
        }
        if (name.length() > NAME_LENGTH_MAX) {
            return Optional.of("a host name has at most " + NAME_LENGTH_MAX + " characters");
        }
        return faultUnless(
                Arrays.stream(name.split("\\.", -1))
                        .allMatch(label -> !label.isEmpty() && label.length() <= LABEL_LENGTH_MAX),
                "each part of a host name has 1 to " + LABEL_LENGTH_MAX + " characters");
    }

    private static boolean isIpv4(String host) {
        return IPV4.matcher(host).matches()
                && Arrays.stream(host.split("\\.", -1)).allMatch(number -> Integer.parseInt(number) <= 255);
    }

    private static boolean isIpv6(String host) {
        try {
            // URI does not accept every name of an interface as the zone.
            return IPV6.matcher(host).matches() && new URI("//[" + host.split("%", -1)[0] + "]").getHost() != null;
        } catch (URISyntaxException | NumberFormatException _) {
            return false;
        }
    }

    private static Optional<String> faultUnless(boolean holds, String fault) {
        return holds ? Optional.empty() : Optional.of(fault);
    }
}
