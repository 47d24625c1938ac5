// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts an address to text and back: {@code host:port}, with an IPv6 address in brackets. */
final class AddressText {
    private static final Pattern FORM = Pattern.compile("(\\[[^\\[\\]/\\s]+]|[^\\[\\]/\\s:]+):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    private AddressText() {}

    static String format(String host, int port) {
        boolean isBare = host.contains(":") && !host.startsWith("[");
        return (isBare ? "[" + host + "]" : host) + ":" + port;
    }

    static String format(InetSocketAddress address) {
        return format(address.getHostString(), address.getPort());
    }

    /** Returns the address without resolving the host. Throws {@link IllegalArgumentException} if it is not valid. */
    static InetSocketAddress parse(String text) {
        return tryParse(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "an address must be host:port, with an IPv6 address in brackets and a port of 1 to 65535, but is '"
                                + text + "'"));
    }

    /** Returns the address without resolving the host, or empty if it is not valid. */
    static Optional<InetSocketAddress> tryParse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (matcher.matches()) {
            int port = Integer.parseInt(matcher.group(2));
            if (port >= 1 && port <= PORT_MAX) {
                return Optional.of(InetSocketAddress.createUnresolved(matcher.group(1), port));
            }
        }
        return Optional.empty();
    }
}
