// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Addresses;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Delegates to {@link Addresses}. */
final class AddressText {
    private AddressText() {}

    static String format(String host, int port) {
        return Addresses.format(host, port);
    }

    static String format(InetSocketAddress address) {
        return Addresses.format(address);
    }

    static InetSocketAddress parse(String text) {
        return Addresses.parse(text);
    }

    /** Returns the address without resolving the host, or empty if it is not valid. */
    static Optional<InetSocketAddress> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
